package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.codec.ReplyCodec;
import io.leasehold.store.codec.proto.ClientProtos.Hello;
import io.leasehold.store.codec.proto.ClientProtos.Propose;
import io.leasehold.store.codec.proto.ClientProtos.Read;
import io.leasehold.store.codec.proto.ClientProtos.Request;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Opens streams in rounds, and tests whether their members commit and apply a batch. Slow attempts
 * stay open, since repeating them would burden an overloaded member. Confined to the strand.
 */
final class MemberSearch implements MemberStream.Owner {

  /**
   * The attempts in the second and later rounds before a deadline. Behind a load balancer, each has
   * a chance of up to two in five of reaching a failed member.
   */
  private static final int[] WIDTHS = {2, 4, 8, 8};

  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);
  private static final int FAILURES_REPORTED = 5;
  private static final String NO_RESPONSE =
      "no response; check that this is a reachable client port";

  private final Network network;
  private final ClientRuntime runtime;
  private final Hello hello;
  private final ByteString noOp;
  private final MemberAddresses addresses;
  private final FailoverBudget budget;
  private final Policy policy;
  private final Deque<Address> untried = new ArrayDeque<>();
  private final Set<Address> rejected = new LinkedHashSet<>();
  private final Set<MemberStream> attempts = new LinkedHashSet<>();
  private final Set<MemberStream> tested = new HashSet<>();
  private final Map<Address, String> failures = new LinkedHashMap<>();
  private Timer.Cancellable next = () -> {};
  private long nextNanos;
  private boolean running;
  private boolean resolving;
  private boolean spreading;
  private int failedRounds;
  private int rounds;
  private int widened;
  private volatile String failureSummary = "";

  /** Decides where to connect, and how quickly. */
  interface Policy {

    /** Returns the addresses to try, in order. */
    List<Address> candidates();

    /** Returns the only acceptable member; empty for any. */
    String target();

    /** Whether the client is not served, and another member may serve it. */
    boolean isUrgent();

    /** Returns how long the attempts of a round run before the next round. */
    long stepNanos();

    /** A member has sent its welcome or a new topology. May select or fail the stream. */
    void responded(MemberStream stream);

    /** A member has passed the test. */
    void works(MemberStream stream);
  }

  /**
   * @param noOp an encoded batch without any effect
   */
  MemberSearch(
      Network network,
      ClientRuntime runtime,
      Hello hello,
      ByteString noOp,
      MemberAddresses addresses,
      FailoverBudget budget,
      Policy policy) {
    this.network = network;
    this.runtime = runtime;
    this.hello = hello;
    this.noOp = noOp;
    this.addresses = addresses;
    this.budget = budget;
    this.policy = policy;
  }

  /** Starts the next round after a pause, unless it is due earlier. */
  void startWithin(long pauseNanos) {
    if (!running || (!resolving && runtime.nowNanos() + pauseNanos - nextNanos < 0)) {
      running = true;
      schedule(pauseNanos, this::resolve);
    }
  }

  /** Starts after a lost stream: at a random time, so that the member's clients do not collide. */
  void restart(long memberSpreadNanos) {
    spreading = failedRounds == 0;
    long backoffNanos = backoffNanos(); // grows, since a member may drop each stream again
    startWithin(spreading ? budget.spreadNanos(memberSpreadNanos) : backoffNanos);
  }

  /** Notes that a request waits for a stream. */
  void hurry() {
    startWithin(spreading ? 0 : policy.stepNanos());
  }

  private long backoffNanos() {
    long nanos = budget.retryPause().toNanos() << Math.min(failedRounds++, 10);
    return budget.jitter(Math.min(policy.stepNanos(), nanos));
  }

  void reset() {
    failedRounds = 0;
    rounds = 0;
    widened = 0;
  }

  void stop() {
    running = false;
    resolving = false;
    next.cancel();
    untried.clear();
    rejected.clear();
    List<MemberStream> open = List.copyOf(attempts);
    attempts.clear();
    tested.clear();
    open.forEach(MemberStream::close);
  }

  /** Returns the open attempts that a member has welcomed. */
  List<MemberStream> responsive() {
    return attempts.stream().filter(MemberStream::isResponsive).toList();
  }

  /** Hands a stream over to its new owner. */
  void remove(MemberStream stream) {
    attempts.remove(stream);
    tested.remove(stream);
    failures.clear();
    failureSummary = "";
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

  private void schedule(long pauseNanos, Runnable step) {
    next.cancel();
    nextNanos = runtime.nowNanos() + pauseNanos;
    next = runtime.after(Duration.ofNanos(pauseNanos), step);
  }

  private void resolve() {
    resolving = true;
    spreading = false;
    schedule(budget.combineNanos(), this::round); // a slow lookup serves a later round
    addresses.refresh(this::round, this::recordFailure);
  }

  private void round() {
    if (!resolving) {
      return;
    }
    resolving = false;
    attempts.stream()
        .filter(attempt -> !attempt.isResponsive())
        .forEach(attempt -> recordFailure(attempt.address(), NO_RESPONSE));
    boolean urgent = policy.isUrgent() && budget.isDeadlineNear();
    // A round after mere rejections does not widen, so that an outage does not use the widths up.
    boolean widens = urgent && !(attempts.isEmpty() && (rounds == 0 || !rejected.isEmpty()));
    rounds++;
    List<Address> candidates = policy.candidates();
    untried.removeAll(rejected);
    rejected.forEach(untried::addFirst); // a load balancer may pick another member now
    rejected.clear();
    untried.retainAll(candidates);
    for (int left = widens && widened < WIDTHS.length ? WIDTHS[widened++] : 1; left > 0; left--) {
      if (untried.isEmpty()) {
        untried.addAll(candidates);
      }
      connectNext(urgent);
    }
    schedule(attempts.isEmpty() ? backoffNanos() : policy.stepNanos(), this::resolve);
  }

  private boolean connectNext(boolean urgent) {
    for (Address address = untried.poll(); address != null; address = untried.poll()) {
      if (!isInUse(address, urgent)) {
        Hello greeting = hello.toBuilder().setMember(policy.target()).build();
        MemberStream attempt = new MemberStream(network, runtime, address, greeting, this);
        attempts.add(attempt);
        var unused = runtime.after(ATTEMPT_TIMEOUT, () -> fail(attempt, NO_RESPONSE));
        return true;
      }
    }
    return false;
  }

  /** Only an address that may lead to different members gets a second attempt beside the first. */
  private boolean isInUse(Address address, boolean urgent) {
    boolean shared = addresses.memberAt(address).isEmpty();
    return attempts.stream()
        .filter(attempt -> attempt.address().equals(address))
        .anyMatch(
            attempt ->
                !shared || (!urgent && attempt.quietNanos() < FailoverBudget.HORIZON_NANOS / 2));
  }

  private void fail(MemberStream attempt, String reason) {
    if (attempts.contains(attempt)) {
      attempt.fail(reason);
    }
  }

  @Override
  public void onMessage(MemberStream stream, Response message) {
    if (stream.member().isEmpty()) {
      stream.fail("it did not answer the hello; check the member's version");
    } else if (message.hasWelcome() || message.hasTopology()) {
      policy.responded(stream);
      test(stream);
    }
  }

  private void test(MemberStream stream) {
    if (attempts.contains(stream) && stream.isReady() && tested.add(stream)) {
      long delayNanos = Math.min(stream.spreadNanos(), budget.combineNanos());
      Propose.Builder propose = Propose.newBuilder().setBatch(noOp).setMaxDelayNanos(delayNanos);
      stream.send(Request.newBuilder().setPropose(propose), response -> onTest(stream, response));
    }
  }

  private void onTest(MemberStream stream, Response response) {
    if (!attempts.contains(stream)) {
      return;
    }
    if (response.hasReply()) {
      long index = new ReplyCodec().decode(response.getReply().asReadOnlyByteBuffer()).index();
      Request.Builder read = Request.newBuilder().setRead(Read.newBuilder().setIndex(index));
      stream.send(read, applied -> onTest(stream, applied));
    } else if (response.hasFailure()) {
      tested.remove(stream);
      var unused = runtime.after(budget.retryPause(), () -> test(stream));
    } else {
      policy.works(stream);
    }
  }

  @Override
  public void onFailure(MemberStream stream, String reason) {
    recordFailure(stream.address(), reason);
    attempts.remove(stream);
    tested.remove(stream);
    if (stream.quietNanos() < ATTEMPT_TIMEOUT.toNanos() / 2) {
      rejected.add(stream.address());
    }
    if (!connectNext(false) && attempts.isEmpty()) {
      startWithin(backoffNanos());
    }
  }
}
