package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.codec.proto.ClientProtos.Hello;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the client connected to a member that serves it. A suspect member stays in use until a
 * better one has responded, so a false alarm causes no gap in the events. Confined to the strand.
 */
final class MemberSelector implements MemberSearch.Policy, MemberStream.Owner {

  private static final Logger LOG = LoggerFactory.getLogger(MemberSelector.class);
  private static final Duration WARN_AFTER = Duration.ofSeconds(5);

  private final ClientRuntime runtime;
  private final RemoteSettings settings;
  private final FailoverTiming timing;
  private final Listener listener;
  private final MemberAddresses addresses;
  private final MemberSearch search;
  private final LeaderAffinity affinity;
  private @Nullable StreamMonitor current;
  private @Nullable MemberStream latest;
  private Timer.Cancellable warning = () -> {};
  private Goal goal = Goal.STAY;
  private volatile @Nullable ConnectionStatus status;

  private enum Goal {
    STAY,
    FAIL_OVER,
    MOVE_TO_LEADER
  }

  /** Follows the selected stream. */
  interface Listener {

    void connected(MemberStream stream);

    void pushed(Response message);

    /** Whether a move would interrupt a watch. */
    boolean isWatching();
  }

  MemberSelector(
      Network network,
      ClientRuntime runtime,
      RemoteSettings settings,
      Hello hello,
      FailoverTiming timing,
      RandomGenerator random,
      Listener listener) {
    this.runtime = runtime;
    this.settings = settings;
    this.timing = timing;
    this.listener = listener;
    this.affinity = new LeaderAffinity(runtime::nowNanos);
    this.addresses = new MemberAddresses(network, runtime, settings, random);
    this.search = new MemberSearch(network, runtime, hello, addresses, timing, this);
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
    warning.cancel();
    search.stop();
    current = null;
    if (latest != null) {
      latest.close();
    }
  }

  /** Returns the monitored stream; null while there is none. */
  @Nullable StreamMonitor current() {
    return current;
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

  /** Notes that the current member has answered a batch. */
  void committed() {
    Objects.requireNonNull(current).committed();
    if (affinity.countBatch() || goal != Goal.STAY) {
      review();
    }
    search.resetBackoff();
  }

  private void review() {
    status = current == null ? null : ConnectionStatus.of(current);
    search.setCrowded(latest != null && latest.isCrowded());
    Goal next = chooseGoal();
    if (next != goal) {
      search.stop();
      goal = next;
    }
    if (goal != Goal.STAY) {
      search.start();
    }
  }

  private Goal chooseGoal() {
    if (current == null || current.isSilent() || current.isStalled()) {
      return Goal.FAIL_OVER;
    }
    boolean onFollower = current.stream().isReady() && !current.stream().isLeader();
    return onFollower && settings.discovery() && !listener.isWatching() && affinity.wantsMove()
        ? Goal.MOVE_TO_LEADER
        : Goal.STAY;
  }

  @Override
  public List<Address> candidates() {
    if (current != null && goal == Goal.MOVE_TO_LEADER) {
      runtime.run(this::review); // ends the search of a client that has become idle
      List<Address> leader = new ArrayList<>(addresses.of(current.stream().topology().getLeader()));
      leader.remove(current.stream().address()); // all members may advertise one load balancer
      return leader;
    }
    List<Address> order = addresses.inOrder(latest);
    if (current != null && !current.isSilent()) {
      order.removeAll(addresses.exclusiveTo(current.stream().member()));
    }
    return order;
  }

  @Override
  public boolean isConnected() {
    return current != null;
  }

  @Override
  public boolean accepts(MemberStream candidate) {
    // A member ends a client's older stream when it welcomes a new one.
    if (current == null
        || current.isSilent()
        || candidate.member().equals(current.stream().member())) {
      return true;
    }
    return switch (chooseGoal()) {
      case FAIL_OVER -> candidate.isReady();
      case MOVE_TO_LEADER -> candidate.isLeader();
      case STAY -> false;
    };
  }

  @Override
  public void adopt(MemberStream stream) {
    LOG.info(
        "Client {} is connected to member {} at {}",
        settings.name(),
        Quoted.line(stream.member()),
        stream.address());
    warning.cancel();
    MemberStream previous = latest;
    boolean afterStall = current != null && !current.isSilent() && current.isStalled();
    latest = stream;
    current = new StreamMonitor(stream, runtime, timing, afterStall, this::review);
    stream.transferTo(this);
    addresses.update(stream);
    review();
    listener.connected(stream);
    if (previous != null) {
      previous.close();
    }
  }

  @Override
  public void onMessage(MemberStream stream, Response message) {
    if (message.hasTopology()) {
      addresses.update(stream);
      review();
    }
    listener.pushed(message);
  }

  @Override
  public void onFailure(MemberStream stream, String reason) {
    LOG.info("Client {} lost its connection to {}: {}", settings.name(), stream.address(), reason);
    current = null;
    search.recordFailure(stream.address(), reason);
    search.disconnected();
    int spreadMillis = stream.topology().getReconnectSpreadMillis();
    if (spreadMillis > 0 && goal == Goal.STAY) {
      goal = Goal.FAIL_OVER;
      search.postpone(timing.spread(spreadMillis));
    }
    connect();
  }

  /** Notes that a request is waiting for a connection. */
  void needed() {
    search.hurry();
  }
}
