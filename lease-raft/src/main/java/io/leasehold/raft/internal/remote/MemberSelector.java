package io.leasehold.raft.internal.remote;

import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the client connected to a member that serves it. A member that still responds stays in use
 * until another member has committed and applied a test batch, so a false alarm costs nothing.
 * Confined to the strand.
 */
final class MemberSelector implements MemberSearch.Owner, MemberStream.Owner {

  private static final QueuedLogger LOG = QueuedLogger.of(MemberSelector.class);

  /** Longer than a first connection takes in a JVM that is starting on a busy machine. */
  private static final Duration WARN_AFTER = Duration.ofSeconds(15);

  /** The least time between two checks that a watched member's events are current. */
  private static final long WATCH_CHECK_NANOS = 1_000_000_000L;

  private final ClientRuntime runtime;
  private final RemoteSettings settings;
  private final MemberAddresses addresses;
  private final FailoverBudget budget;
  private final Placement placement;
  private final Listener listener;
  private final Standby standby;
  private final MemberSearch search;
  private final ClusterIdentity identity;
  private final ResponseWait commits;
  private final ResponseWait reads;
  private @Nullable MemberStream latest;
  private Timer.Cancellable warning = () -> {};
  private Goal goal = Goal.STAY;
  private long verifiedNanos;
  private boolean verifying;

  /** Whether only a member's report leads to the address of the selected stream. */
  private boolean hinted;

  private boolean closed;
  private volatile @Nullable ConnectionStatus status;

  private enum Goal {
    STAY,
    /** Move to the member that {@link Placement} prefers. */
    RELOCATE,
    /** The member commits batches, but is closing or does not apply them. */
    LEAVE,
    /** The member does not commit batches. */
    FAIL_OVER,
    /** There is no stream. */
    CONNECT
  }

  /** Receives the changes of the selected stream, and the messages that its member pushes. */
  interface Listener {

    /** A new stream has been selected. The listener must close the previous stream. */
    void connected(MemberStream stream, boolean recreated);

    void pushed(Response message);

    /** Whether a move would interrupt a watch. */
    boolean isWatching();
  }

  MemberSelector(
      Candidate.Dialer dialer, RemoteSettings settings, RandomGenerator random, Listener listener) {
    this.runtime = dialer.runtime();
    this.settings = settings;
    this.addresses = new MemberAddresses(dialer.network(), runtime, settings, random);
    this.budget = dialer.budget();
    this.placement = new Placement(runtime::nowNanos, random);
    this.verifiedNanos = runtime.nowNanos();
    this.listener = listener;
    this.identity = new ClusterIdentity(settings.name(), addresses, runtime::nowNanos);
    this.commits = new ResponseWait(runtime, budget, this::check);
    this.reads = new ResponseWait(runtime, budget, this::check);
    this.standby = new Standby(dialer, addresses, random);
    this.search = new MemberSearch(dialer, addresses, standby, random, this);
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
    standby.close();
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
    String failures = search.failures.summary();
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

  /** Notes that a batch was rejected for a reason that holds on every member. */
  void rejected() {
    commits.end();
    review();
  }

  /** Notes that the member is working, but has rejected a batch for overload. */
  void backedOff() {
    budget.backedOff();
    rejected();
  }

  /** Notes that the current member has committed a batch at an index. */
  void committed(long index) {
    commits.end();
    budget.committed();
    if (budget.hasDeadline() || goal == Goal.FAIL_OVER) {
      standby.needed();
    }
    if (reads.isOverdue()) {
      verify(index);
    } else if (listener.isWatching() && runtime.nowNanos() - verifiedNanos >= WATCH_CHECK_NANOS) {
      // The batch's append has announced the previous commit. For the batch's own, an idle follower
      // would have to ask the leader.
      verify(Math.max(0, index - 1));
    }
    boolean mayFollowLeader = settings.discovery() && !listener.isWatching();
    MemberStream member = Objects.requireNonNull(latest);
    hinted = hinted && !addresses.isResolved(member.address());
    if ((!budget.isSlow() && placement.committed(member, mayFollowLeader, hinted))
        || goal != Goal.STAY) {
      review();
    }
    if (goal == Goal.STAY) {
      search.reset();
    }
  }

  /**
   * Leaves the member unless it applies an index in time. A member can forward batches while it
   * applies nothing, and thus sends no events. A slow query alone is no reason to leave.
   */
  void verify(long index) {
    MemberStream member = current();
    if (member == null || verifying) {
      return;
    }
    verifying = true;
    verifiedNanos = runtime.nowNanos();
    reads.begin();
    member.send(
        Request.newBuilder().setRead(Read.newBuilder().setIndex(index)),
        response -> {
          verifying = false;
          if (!member.isClosed()) {
            if (response.hasFailure()
                && response.getFailure().getCode() == Failure.Code.UNAVAILABLE) {
              reads.expire();
            } else {
              reads.end();
              review();
            }
          }
        });
  }

  private void check(long waitedNanos) {
    MemberStream current = current();
    boolean overdue = commits.isOverdue();
    // Any recent message shows that the member is alive, even a rejection.
    if (current != null && (overdue || current.quietNanos() >= waitedNanos)) {
      current.ping(
          waitedNanos,
          committed -> {
            if (overdue && commits.reportProgress(committed)) {
              search.proceed();
            }
          });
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
    identity.setReachable(isResponsive());
    List<Candidate> others = isResponsive() ? List.of() : search.responsive();
    if (!others.isEmpty()) {
      select(
          others.stream()
              .filter(each -> each.stream.isReady())
              .findFirst()
              .orElse(others.getFirst()));
      return;
    }
    MemberStream current = current();
    status = current == null ? null : ConnectionStatus.of(current);
    Goal previous = goal;
    goal = chooseGoal(current);
    if (goal == previous) {
      return;
    }
    if (goal == Goal.STAY || previous == Goal.RELOCATE) {
      search.stop();
    }
    if (goal == Goal.CONNECT && latest != null) {
      search.restart();
    } else if (goal != Goal.STAY && previous != Goal.CONNECT) {
      search.start();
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
  public List<Address> addresses() {
    // Ends the search if it is no longer needed.
    runtime.run(this::review);
    List<Address> all = addresses.inOrder(latest);
    if (goal == Goal.RELOCATE) {
      String target = target();
      if (latest != null && latest.member().equals(target)) {
        return addresses.isResolved(latest.address())
            ? List.of()
            : addresses.select(all, target::equals).filter(addresses::isResolved).toList();
      }
      return target.isEmpty()
          ? List.of()
          : Stream.concat(
                  addresses.select(all, target::equals),
                  addresses.select(all, member -> member.isEmpty() && placement.isReturning()))
              .toList();
    }

    return goal == Goal.FAIL_OVER && !state().opensConnections()
        ? List.of()
        : addresses.select(all, member -> member.isEmpty() || !member.equals(avoided())).toList();
  }

  @Override
  public String avoided() {
    return latest != null && isResponsive() && !latest.member().equals(target())
        ? latest.member()
        : "";
  }

  @Override
  public String target() {
    return goal == Goal.RELOCATE ? placement.target() : "";
  }

  @Override
  public @Nullable MemberStream latest() {
    return latest;
  }

  @Override
  public FailoverState state() {
    if (latest == null) {
      return FailoverState.STARTING;
    } else if (goal != Goal.FAIL_OVER && goal != Goal.CONNECT) {
      return FailoverState.MOVING;
    } else if (isMerelySlow(latest)) {
      return FailoverState.SLOW;
    } else if (beyondMajority(latest, MemberStream::isResponsive) >= 0) {
      return FailoverState.AWAITING_QUORUM;
    } else if (isProbablyLate(latest)) {
      return budget.hasClaims() ? FailoverState.SLOW : FailoverState.AWAITING_QUORUM;
    } else if (budget.isSpent()) {
      return FailoverState.OUTAGE;
    }
    return budget.isDeadlineNear() ? FailoverState.NEAR_DEADLINE : FailoverState.FAILING_OVER;
  }

  /**
   * Whether the member still commits, and has so many clients that their handshakes would overload
   * the cluster.
   */
  private boolean isMerelySlow(MemberStream current) {
    return current.isResponsive()
        && current.spreadNanos() > 0
        && !commits.isStalled()
        && !budget.isAlmostSpent();
  }

  /**
   * Whether a large fleet's client has connections to a majority, or to one member more when a
   * lease is almost lost. Members that are all silent at once are far more often late than dead. An
   * attempt in progress counts only if this client is known to reach members directly.
   */
  private boolean isProbablyLate(MemberStream current) {
    boolean direct = !addresses.memberAt(current.address()).isEmpty();
    return current.spreadNanos() > 0
        && beyondMajority(current, each -> !each.isClosed() && (direct || !each.member().isEmpty()))
            >= (budget.isLastChance() ? 1 : 0);
  }

  /**
   * Returns by how many members the matching streams exceed the smallest majority of the voters.
   * From zero on, further connections cannot help: a healthy quorum includes one of these members.
   */
  private long beyondMajority(MemberStream current, Predicate<MemberStream> counts) {
    int voters = current.topology().getVoters();
    long members =
        Stream.concat(Stream.of(current), search.streams())
            .filter(counts)
            .map(each ->
                each.member().isEmpty() ? addresses.memberAt(each.address()) : each.member())
            .filter(addresses::isAdvertised)
            .distinct()
            .count();
    return voters == 0 ? -1 : members - (voters / 2 + 1);
  }

  @Override
  public void responded(Candidate candidate) {
    identity
        .objection(candidate.stream, latest)
        .ifPresentOrElse(candidate.stream::fail, this::review);
  }

  @Override
  public void passed(Candidate candidate) {
    if (target().isEmpty() || target().equals(candidate.stream.member())) {
      budget.moved();
      commits.end();
      select(candidate);
    }
  }

  private void select(Candidate candidate) {
    MemberStream stream = search.take(candidate);
    LOG.info(
        "Client {} is connected to member {} at {}",
        settings.name(),
        Quoted.line(stream.member()),
        stream.address());
    warning.cancel();
    search.failures.clear();
    stream.transferTo(this);
    stream.promote();
    standby.selected(stream);
    MemberStream spare = latest != null && isResponsive() ? new MemberStream(latest) : null;
    if (latest == null && stream.isReady()) {
      // Do not count the first handshake's duration against the member's commit timeout.
      commits.end();
    }
    latest = stream;
    hinted = !addresses.isResolved(stream.address());
    reads.end();
    addresses.update(stream);
    budget.setSpread(stream.spreadNanos());
    placement.connected(stream.member());
    listener.connected(stream, identity.selected(stream));
    review();
    if (spare != null) {
      // The previous stream is offered as the standby after the search's streams, because its
      // member may have failed.
      standby.offer(spare);
    }
  }

  @Override
  public void onMessage(MemberStream stream, Response message) {
    if (message.hasTopology()) {
      // Record the cluster id again, because the member may just have joined its cluster.
      var _ = identity.selected(stream);
      addresses.update(stream);
      budget.setSpread(stream.spreadNanos());
      runtime.run(this::review);
    }
    listener.pushed(message);
  }

  @Override
  public void onFailure(MemberStream stream, StreamFailure failure) {
    String reason = failure.reason();
    LOG.info("Client {} lost its connection to {}: {}", settings.name(), stream.address(), reason);
    search.failures.add(stream.address(), reason);
    connect();
  }
}
