package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.codec.proto.ClientProtos.Hello;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.time.DurationText;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Connects to one address after another, in rounds with jittered backoff, until a member is
 * accepted. A slow attempt stays open while the next one starts. Confined to the strand.
 */
final class MemberSearch implements MemberStream.Owner {

  private static final int TICKS_BETWEEN_ATTEMPTS = 2;
  private static final int TICKS_BETWEEN_CROWDED_ATTEMPTS = 6;
  private static final int FAILURES_REPORTED = 5;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

  /** For the first round of a failover, since a load balancer may pick the failed member again. */
  private static final Duration SHORT_CONNECT_TIMEOUT = Duration.ofMillis(1_500);

  /** Dropping and repeating slow handshakes would keep an overloaded member from recovering. */
  private static final Duration CROWDED_CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final Network network;
  private final ClientRuntime runtime;
  private final Hello hello;
  private final MemberAddresses addresses;
  private final FailoverTiming timing;
  private final Policy policy;
  private final Deque<Address> untried = new ArrayDeque<>();
  private final Map<Address, MemberStream> attempts = new LinkedHashMap<>();
  private final Map<Address, String> failures = new LinkedHashMap<>();
  private Timer.Cancellable nextStep = () -> {};
  private Phase phase = Phase.IDLE;
  private boolean connectedBefore;
  private boolean crowded;
  private int rounds;
  private volatile String failureSummary = "";

  private enum Phase {
    IDLE,
    POSTPONED,
    BACKING_OFF,
    RESOLVING,
    CONNECTING
  }

  /** Decides where to connect. */
  interface Policy {

    /** Returns the addresses for one round. */
    List<Address> candidates();

    /** Whether the client still has a stream, over which it recovers with its member. */
    boolean isConnected();

    /** Whether a member that has responded is better than the current one. */
    boolean accepts(MemberStream candidate);

    /** Takes over an accepted stream. The search has stopped. */
    void adopt(MemberStream stream);
  }

  MemberSearch(
      Network network,
      ClientRuntime runtime,
      Hello hello,
      MemberAddresses addresses,
      FailoverTiming timing,
      Policy policy) {
    this.network = network;
    this.runtime = runtime;
    this.hello = hello;
    this.addresses = addresses;
    this.timing = timing;
    this.policy = policy;
  }

  /** Starts the search unless it is running. Only a new client skips the random pause. */
  void start() {
    if (phase != Phase.IDLE) {
      return;
    }
    if (connectedBefore) {
      backOff();
    } else {
      resolve();
    }
  }

  /** Starts the search after a pause, which {@link #hurry} cuts short. */
  void postpone(Duration pause) {
    if (phase == Phase.IDLE) {
      enter(Phase.POSTPONED, pause, this::backOff);
    }
  }

  /** Shortens a crowd's long pause, because the client has lost its stream. */
  void disconnected() {
    if (phase == Phase.BACKING_OFF && crowded) {
      backOff();
    }
  }

  void hurry() {
    if (phase == Phase.POSTPONED) {
      backOff();
    }
  }

  /** Waits longer for each attempt, since many other clients connect at the same time. */
  void setCrowded(boolean crowded) {
    this.crowded = crowded;
  }

  void stop() {
    phase = Phase.IDLE;
    nextStep.cancel();
    untried.clear();
    attempts.values().forEach(MemberStream::close);
    attempts.clear();
  }

  /** Call after a commit. A connection alone is not enough, since the member may drop it again. */
  void resetBackoff() {
    if (phase == Phase.IDLE) {
      rounds = 0;
    }
  }

  /** Returns the latest failures with their addresses; empty if there are none. Thread-safe. */
  String failureSummary() {
    return failureSummary;
  }

  void recordFailure(Address address, String reason) {
    failures.remove(address);
    failures.put(address, reason);
    if (failures.size() > FAILURES_REPORTED) {
      failures.remove(failures.keySet().iterator().next());
    }
    failureSummary =
        failures.entrySet().stream()
            .map(each -> each.getKey() + ": " + each.getValue())
            .collect(Collectors.joining(". "));
  }

  private void enter(Phase next, Duration timeout, Runnable step) {
    phase = next;
    nextStep.cancel();
    nextStep = runtime.after(timeout, step);
  }

  private void backOff() {
    // If no member was better, the whole cluster is slow, and a crowd's handshakes would keep it
    // so.
    Duration pause =
        crowded && policy.isConnected() ? timing.crowdBackoff(rounds) : timing.backoff(rounds);
    rounds++;
    enter(Phase.BACKING_OFF, pause, this::resolve);
  }

  private void resolve() {
    enter(Phase.RESOLVING, timing.ticks(1), this::beginRound); // a slow lookup serves a later round
    addresses.refresh(this::beginRound, this::recordFailure);
  }

  private void beginRound() {
    if (phase == Phase.RESOLVING) {
      untried.addAll(policy.candidates());
      untried.removeAll(attempts.keySet());
      tryNext();
    }
  }

  private void tryNext() {
    Address address = untried.poll();
    if (address == null) {
      backOff();
      return;
    }
    enter(
        Phase.CONNECTING,
        timing.ticks(crowded ? TICKS_BETWEEN_CROWDED_ATTEMPTS : TICKS_BETWEEN_ATTEMPTS),
        this::tryNext);
    MemberStream attempt = new MemberStream(network, runtime, address, hello, this);
    attempts.put(address, attempt);
    Duration timeout = connectTimeout();
    var unused =
        runtime.after(
            timeout,
            () -> {
              if (attempts.containsValue(attempt)) {
                attempt.fail(
                    "no response within "
                        + DurationText.of(timeout)
                        + "; check that this is a reachable client port");
              }
            });
  }

  private Duration connectTimeout() {
    if (crowded) {
      return CROWDED_CONNECT_TIMEOUT;
    }
    return connectedBefore && rounds <= 1 ? SHORT_CONNECT_TIMEOUT : CONNECT_TIMEOUT;
  }

  @Override
  public void onMessage(MemberStream stream, Response message) {
    if (!message.hasWelcome()) {
      stream.fail("it did not answer the hello; check the member's version");
    } else if (policy.accepts(stream)) {
      attempts.remove(stream.address());
      stop();
      connectedBefore = true;
      failures.clear();
      failureSummary = "";
      policy.adopt(stream);
    } else {
      stream.close();
      attemptEnded(stream);
    }
  }

  @Override
  public void onFailure(MemberStream stream, String reason) {
    recordFailure(stream.address(), reason);
    attemptEnded(stream);
  }

  private void attemptEnded(MemberStream stream) {
    attempts.remove(stream.address());
    if (phase == Phase.CONNECTING) {
      tryNext();
    }
  }
}
