package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the client connected to a member that serves it. A member that still responds stays in use
 * until another has passed the search's test, so a false alarm costs nothing. Confined to the
 * strand.
 */
final class MemberSelector implements MemberSearch.Policy, MemberStream.Owner {

  private static final Logger LOG = LoggerFactory.getLogger(MemberSelector.class);
  private static final Duration WARN_AFTER = Duration.ofSeconds(5);

  final ResponseWait reads;

  private final ClientRuntime runtime;
  private final RemoteSettings settings;
  private final MemberAddresses addresses;
  private final FailoverBudget budget;
  private final Placement placement;
  private final Listener listener;
  private final MemberSearch search;
  private final ClusterIdentity identity;
  private final ResponseWait commits;
  private @Nullable MemberStream latest;
  private Timer.Cancellable warning = () -> {};
  private Goal goal = Goal.STAY;
  private boolean closed;
  private volatile @Nullable ConnectionStatus status;

  private enum Goal {
    STAY,
    /** Move to the member that the placement prefers. */
    RELOCATE,
    /** The member commits batches, but is closing or does not apply them. */
    LEAVE,
    /** The member does not commit batches. */
    FAIL_OVER,
    /** There is no stream. */
    CONNECT
  }

  /** Follows the selected stream. */
  interface Listener {

    /** Must close the previous stream. */
    void connected(MemberStream stream, boolean recreated);

    void pushed(Response message);

    /** Whether a move would interrupt a watch. */
    boolean isWatching();
  }

  MemberSelector(
      ClientRuntime runtime,
      RemoteSettings settings,
      MemberAddresses addresses,
      FailoverBudget budget,
      Placement placement,
      Function<MemberSearch.Policy, MemberSearch> newSearch,
      Listener listener) {
    this.runtime = runtime;
    this.settings = settings;
    this.addresses = addresses;
    this.budget = budget;
    this.placement = placement;
    this.listener = listener;
    this.identity = new ClusterIdentity(settings.name(), addresses);
    this.commits = new ResponseWait(runtime, budget, this::check);
    this.reads = new ResponseWait(runtime, budget, this::check);
    this.search = newSearch.apply(this);
  }

  void connect() {
    warning =
        runtime.after(
            WARN_AFTER,
            () ->
                LOG.warn(
                    "Client {} keeps retrying: {}",
                    settings.name(),
                    status().problem().orElse("")));
    review();
  }

  void close() {
    closed = true;
    warning.cancel();
    commits.end();
    reads.end();
    search.stop();
    if (latest != null) {
      latest.close();
    }
  }

  /** Returns the selected stream; null while there is none. */
  @Nullable MemberStream current() {
    return latest == null || latest.isClosed() ? null : latest;
  }

  /** Thread-safe. */
  ConnectionStatus status() {
    ConnectionStatus connected = status;
    if (connected != null) {
      return connected;
    }
    String failures = search.failureSummary();
    return ConnectionStatus.disconnected(
        failures.isEmpty()
            ? "no member has responded yet; check that these are reachable client ports: "
                + settings.seeds()
            : "no member is connected. " + failures);
  }

  /**
   * Notes that a batch awaits its commit, on this stream or a later one.
   *
   * @param call whether the application waits for it
   */
  void proposed(boolean call) {
    if (closed) {
      return;
    }
    budget.proposed(call);
    commits.begin();
    if (goal == Goal.CONNECT) {
      search.hurry();
    }
  }

  /** Notes that the current member has answered a batch. */
  void committed() {
    commits.end();
    budget.committed();
    boolean mayFollowLeader = settings.discovery() && !listener.isWatching();
    if (placement.committed(Objects.requireNonNull(latest), mayFollowLeader) || goal != Goal.STAY) {
      review();
    }
    if (goal == Goal.STAY) {
      search.reset();
    }
  }

  private void check(long waitedNanos) {
    MemberStream current = current();
    if (current != null) {
      current.ping(waitedNanos);
    }
    review();
  }

  private boolean isResponsive() {
    return latest != null && latest.isResponsive();
  }

  private void review() {
    if (closed) {
      return;
    }
    if (!isResponsive() && !search.responsive().isEmpty()) {
      List<MemberStream> others = search.responsive();
      select(others.stream().filter(MemberStream::isReady).findFirst().orElse(others.get(0)));
      return;
    }
    MemberStream current = current();
    status = current == null ? null : ConnectionStatus.of(current);
    Goal previous = goal;
    goal = chooseGoal(current);
    if (goal != previous && (goal == Goal.STAY || previous == Goal.RELOCATE)) {
      search.stop();
    }
    if (goal == Goal.CONNECT && previous != goal && latest != null) {
      search.restart(latest.spreadNanos());
    } else if (goal.compareTo(previous) > 0 || (goal == Goal.RELOCATE && previous != goal)) {
      search.startWithin(0);
    }
  }

  private Goal chooseGoal(@Nullable MemberStream current) {
    if (current == null) {
      return Goal.CONNECT;
    } else if (commits.isOverdue()) {
      return Goal.FAIL_OVER;
    } else if (reads.isOverdue() || current.topology().getDraining()) {
      return Goal.LEAVE;
    }
    return addresses.isAdvertised(placement.target()) ? Goal.RELOCATE : Goal.STAY;
  }

  @Override
  public List<Address> candidates() {
    runtime.run(this::review); // ends a search whose reason has passed
    if (goal == Goal.FAIL_OVER && !isUrgent()) {
      return List.of();
    }
    String target = target();
    String skipped = latest != null && isResponsive() ? latest.member() : "";
    return addresses.inOrder(latest).stream()
        .filter(
            address -> {
              String member = addresses.memberAt(address);
              return member.isEmpty()
                  ? target.isEmpty() || placement.isReturning()
                  : target.isEmpty() ? !member.equals(skipped) : member.equals(target);
            })
        .sorted(
            Comparator.comparing(each -> !target.isEmpty() && addresses.memberAt(each).isEmpty()))
        .toList();
  }

  @Override
  public String target() {
    return goal == Goal.RELOCATE ? placement.target() : "";
  }

  @Override
  public boolean isUrgent() {
    return latest != null && goal.compareTo(Goal.FAIL_OVER) >= 0 && !reachesMajority(latest);
  }

  /** If a majority is healthy, any majority includes one of its members. */
  private boolean reachesMajority(MemberStream current) {
    int voters = current.topology().getVoters();
    return voters > 0
        && Stream.concat(Stream.of(current), search.responsive().stream())
                .filter(MemberStream::isResponsive)
                .map(MemberStream::member)
                .filter(addresses::isAdvertised)
                .distinct()
                .count()
            > voters / 2;
  }

  @Override
  public long stepNanos() {
    if (latest == null || (isUrgent() && !budget.isSpent())) {
      return budget.stepNanos();
    }
    if (goal.compareTo(Goal.FAIL_OVER) < 0) {
      return FailoverBudget.HORIZON_NANOS / 6;
    }
    // In an outage, the handshakes of all clients must not add to the members' trouble.
    return Math.max(
        FailoverBudget.HORIZON_NANOS / 2, isResponsive() ? 2 * latest.spreadNanos() : 0);
  }

  @Override
  public void responded(MemberStream stream) {
    identity.objection(stream, latest).ifPresentOrElse(stream::fail, this::review);
  }

  @Override
  public void works(MemberStream stream) {
    if (target().isEmpty() || target().equals(stream.member())) {
      commits.end();
      select(stream);
    }
  }

  private void select(MemberStream stream) {
    LOG.info(
        "Client {} is connected to member {} at {}",
        settings.name(),
        Quoted.line(stream.member()),
        stream.address());
    warning.cancel();
    search.remove(stream);
    stream.transferTo(this);
    latest = stream;
    reads.end();
    addresses.update(stream);
    placement.connected(stream.member());
    listener.connected(stream, identity.selected(stream));
    review();
  }

  @Override
  public void onMessage(MemberStream stream, Response message) {
    if (message.hasTopology()) {
      var unused = identity.selected(stream); // the member may just have joined its cluster
      addresses.update(stream);
      runtime.run(this::review);
    }
    listener.pushed(message);
  }

  @Override
  public void onFailure(MemberStream stream, String reason) {
    LOG.info("Client {} lost its connection to {}: {}", settings.name(), stream.address(), reason);
    search.recordFailure(stream.address(), reason);
    connect();
  }
}
