package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Opens candidates in rounds. Slow ones stay open beside later ones. Confined to the strand. */
final class MemberSearch implements Candidate.Observer {

  /**
   * The attempts in the second and later rounds before a deadline. Behind a load balancer, each has
   * a chance of up to two in five of reaching a failed member.
   */
  private static final int[] WIDTHS = {2, 4, 8, 8};

  /** The age at which an attempt may be repeated if no deadline is near. */
  private static final long REPEAT_NANOS = FailoverBudget.HORIZON_NANOS / 2;

  /** Longer, because a new JVM's first handshakes are slow. */
  private static final long FIRST_REPEAT_NANOS = 4_000_000_000L;

  final RecentFailures failures = new RecentFailures();

  private final Candidate.Dialer dialer;
  private final ClientRuntime runtime;
  private final FailoverBudget budget;
  private final MemberAddresses addresses;
  private final Policy policy;
  private final List<Candidate> open = new ArrayList<>();
  private final Set<Address> rejected = new LinkedHashSet<>();
  private Set<Address> untried = new LinkedHashSet<>();
  private Timer.Cancellable next = () -> {};
  private long nextNanos;
  private Phase phase = Phase.IDLE;
  private int backoffs;
  private int widened;
  private int timeouts;
  private boolean firstRound = true;

  private enum Phase {
    IDLE,
    SPREADING,
    WAITING,
    RESOLVING
  }

  /** Decides where to connect, and how quickly. */
  interface Policy {

    /** Returns the addresses to try, in order. */
    List<Address> addresses();

    /** Returns the only acceptable member; empty for any. */
    String target();

    /** Whether the client is not served, and another member may serve it. */
    boolean isUrgent();

    /** Returns how long the attempts of a round run before the next round. */
    long stepNanos();

    /** A member has sent its welcome or a new topology. May select or fail the stream. */
    void responded(Candidate candidate);

    void passed(Candidate candidate);
  }

  MemberSearch(Candidate.Dialer dialer, MemberAddresses addresses, Policy policy) {
    this.dialer = dialer;
    this.runtime = dialer.runtime();
    this.budget = dialer.budget();
    this.addresses = addresses;
    this.policy = policy;
  }

  /** Starts the next round after a pause, unless it is due earlier. */
  void startWithin(long pauseNanos) {
    boolean earlier = runtime.nowNanos() + pauseNanos - nextNanos < 0;
    if (phase == Phase.IDLE || (phase != Phase.RESOLVING && earlier)) {
      enter(Phase.WAITING, pauseNanos, this::resolve);
    }
  }

  /** Starts after a lost stream: at a random time, so that the member's clients do not collide. */
  void restart(long memberSpreadNanos) {
    if (phase == Phase.IDLE && backoffs == 0) {
      backoffs++; // the next member may drop the stream too
      enter(Phase.SPREADING, budget.spreadNanos(memberSpreadNanos), this::resolve);
    } else {
      startWithin(backoffNanos());
    }
  }

  /** Notes that a request waits for a stream. */
  void hurry() {
    startWithin(phase == Phase.SPREADING ? 0 : policy.stepNanos());
  }

  private long backoffNanos() {
    long nanos = budget.retryPause().toNanos() << Math.min(backoffs++, 10);
    return budget.jitter(Math.min(policy.stepNanos(), nanos));
  }

  /** Notes that the client is served again. */
  void reset() {
    backoffs = 0;
    widened = 0;
    timeouts = 0;
    firstRound = true;
  }

  /** Returns how many attempts have timed out since the client was last served. */
  int timeouts() {
    return timeouts;
  }

  void stop() {
    phase = Phase.IDLE;
    next.cancel();
    untried.clear();
    rejected.clear();
    List.copyOf(open).forEach(candidate -> take(candidate).close());
  }

  /** Returns the candidates that a member has welcomed. */
  List<Candidate> responsive() {
    return open.stream().filter(candidate -> candidate.stream.isResponsive()).toList();
  }

  MemberStream take(Candidate candidate) {
    open.remove(candidate);
    return candidate.end();
  }

  private void enter(Phase nextPhase, long pauseNanos, Runnable step) {
    phase = nextPhase;
    next.cancel();
    nextNanos = runtime.nowNanos() + pauseNanos;
    next = runtime.after(Duration.ofNanos(pauseNanos), step);
  }

  private void resolve() {
    enter(Phase.RESOLVING, budget.combineNanos(), this::round); // a slow lookup serves a later one
    addresses.refresh(this::round, failures::add);
  }

  private void round() {
    if (phase != Phase.RESOLVING) {
      return;
    }
    open.stream()
        .filter(candidate -> !candidate.stream.isResponsive())
        .forEach(candidate -> failures.add(candidate.stream.address(), Network.NO_RESPONSE));
    boolean urgent = policy.isUrgent() && budget.isDeadlineNear();
    // A round after mere rejections does not widen, so that an outage does not use the widths up.
    boolean widens = urgent && !(open.isEmpty() && (firstRound || !rejected.isEmpty()));
    firstRound = false;
    List<Address> all = policy.addresses();
    Set<Address> order = new LinkedHashSet<>(rejected); // a load balancer may pick another member
    order.addAll(untried);
    order.addAll(all);
    order.retainAll(all);
    untried = order;
    rejected.clear();
    for (int left = widens && widened < WIDTHS.length ? WIDTHS[widened++] : 1; left > 0; left--) {
      if (!connectNext(urgent)) {
        untried.addAll(all);
        var unused = connectNext(urgent);
      }
    }
    enter(Phase.WAITING, open.isEmpty() ? backoffNanos() : policy.stepNanos(), this::resolve);
  }

  private boolean connectNext(boolean urgent) {
    for (Iterator<Address> each = untried.iterator(); each.hasNext(); ) {
      Address address = each.next();
      each.remove();
      if (!isInUse(address, urgent)) {
        return open.add(new Candidate(dialer, address, policy.target(), this));
      }
    }
    return false;
  }

  /** Only an address that may lead to different members gets a second attempt beside the first. */
  private boolean isInUse(Address address, boolean urgent) {
    boolean shared = addresses.memberAt(address).isEmpty();
    long repeatNanos = addresses.knowsMembers() ? REPEAT_NANOS : FIRST_REPEAT_NANOS;
    return open.stream()
        .map(candidate -> candidate.stream)
        .filter(stream -> stream.address().equals(address))
        .anyMatch(stream -> !shared || (!urgent && stream.quietNanos() < repeatNanos));
  }

  @Override
  public void responded(Candidate candidate) {
    policy.responded(candidate);
  }

  @Override
  public void passed(Candidate candidate) {
    policy.passed(candidate);
  }

  @Override
  public void failed(Candidate candidate, String reason, boolean timedOut) {
    open.remove(candidate);
    failures.add(candidate.stream.address(), reason);
    if (timedOut) {
      timeouts++;
      return; // the next round is scheduled
    }
    rejected.add(candidate.stream.address());
    if (!connectNext(false) && open.isEmpty()) {
      startWithin(backoffNanos());
    }
  }
}
