package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.clients.ClientProtocol;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Searches for a member to connect to. Tries the standby first, and then opens new connections in
 * rounds. Slow attempts continue in parallel with those of later rounds. Confined to the strand.
 */
final class MemberSearch implements Candidate.Observer {
  /** The pause after a busy member's rejection. It doubles up to four times. */
  private static final long BUSY_NANOS = 1_000_000_000L;

  private static final int DOUBLED_MAX = 24;

  /** The age at which an attempt may be repeated if no deadline is near. */
  private static final long REPEAT_NANOS = FailoverBudget.HORIZON_NANOS / 2;

  /**
   * Replaces {@link #REPEAT_NANOS} until the first connection, because a new JVM's first handshakes
   * are slow.
   */
  private static final long FIRST_REPEAT_NANOS = 4_000_000_000L;

  final RecentFailures failures = new RecentFailures();

  private final Candidate.Dialer dialer;
  private final ClientRuntime runtime;
  private final FailoverBudget budget;
  private final MemberAddresses addresses;
  private final Standby standby;
  private final Policy policy;
  private final List<Candidate> open = new ArrayList<>();

  private final Set<Address> rejected = new LinkedHashSet<>();
  private Set<Address> untried = new LinkedHashSet<>();
  private Timer.Cancellable next = () -> {};
  private long nextNanos;
  private Phase phase = Phase.IDLE;
  private int backoffs;
  private int busy;
  private int timeouts;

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

    /**
     * Returns the member that new connections must avoid, because they would replace the stream in
     * use; empty for none.
     */
    String avoided();

    /** Whether the client is not served, and another member may serve it. */
    boolean isUrgent();

    /** Returns how long the attempts of a round run before the next round. */
    long stepNanos();

    /** A member has sent its first response or a new topology. May select or fail the stream. */
    void responded(Candidate candidate);

    void passed(Candidate candidate);
  }

  MemberSearch(Candidate.Dialer dialer, MemberAddresses addresses, Standby standby, Policy policy) {
    this.dialer = dialer;
    this.runtime = dialer.runtime();
    this.budget = dialer.budget();
    this.addresses = addresses;
    this.standby = standby;
    this.policy = policy;
  }

  /** Starts the next round after a pause, unless it is due earlier. */
  void startWithin(long pauseNanos) {
    boolean earlier = runtime.nowNanos() + pauseNanos - nextNanos < 0;
    if (phase == Phase.IDLE || (phase != Phase.RESOLVING && earlier)) {
      enter(Phase.WAITING, pauseNanos, this::resolve);
    }
  }

  /**
   * Starts a search after the stream was lost. The delay is random, so that the member's clients do
   * not all reconnect at once.
   */
  void restart(long memberSpreadNanos) {
    if (phase == Phase.IDLE && backoffs == 0) {
      backoffs++; // Back off next time, in case the next member drops the stream too.
      enter(Phase.SPREADING, budget.spreadNanos(memberSpreadNanos), this::resolve);
    } else {
      startWithin(backoffNanos());
    }
  }

  /** Brings the next round forward, because a request is waiting for a stream. */
  void hurry() {
    startWithin(phase == Phase.SPREADING ? 0 : stepNanos());
  }

  /** Starts the next round now, unless an attempt is in progress. */
  void proceed() {
    if (open.isEmpty() && busy == 0) {
      startWithin(0);
    }
  }

  private boolean isUrgent() {
    return policy.isUrgent() && budget.isDeadlineNear();
  }

  /**
   * Returns the time until the next round, including the backoff from busy members. The nearest
   * deadline limits that backoff, unless the client has never been connected and so has no lease to
   * lose.
   */
  private long stepNanos() {
    long busyNanos = busy == 0 ? 0 : BUSY_NANOS << Math.min(busy - 1, 4);
    return Math.max(
        policy.stepNanos(), addresses.knowsMembers() ? budget.limit(busyNanos) : busyNanos);
  }

  private long backoffNanos() {
    long nanos = budget.retryPause().toNanos() << Math.min(backoffs++, 10);
    return budget.jitter(Math.min(policy.stepNanos(), nanos));
  }

  /** Notes that the client is served again. */
  void reset() {
    backoffs = 0;
    busy = 0;
    timeouts = 0;
  }

  /** Returns how many attempts have timed out since the client was last served. */
  int timeouts() {
    return timeouts;
  }

  /** Ends the search. Its best remaining stream may become the standby. */
  void stop() {
    phase = Phase.IDLE;
    next.cancel();
    untried.clear();
    rejected.clear();
    responsive().forEach(candidate -> standby.offer(take(candidate)));
    List.copyOf(open).forEach(candidate -> standby.offer(take(candidate)));
    standby.searchEnded();
  }

  /** Returns the candidates whose streams are {@linkplain MemberStream#isResponsive responsive}. */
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
    MemberStream spare = standby.take(policy.target());
    if (spare != null) {
      open.add(new Candidate(dialer, spare, this));
      // Waits for the standby before opening new connections, and longer if its member has many
      // clients, whose handshakes would add load.
      long pauseNanos = Math.max(budget.retryPause().toNanos(), spare.spreadNanos());
      enter(Phase.WAITING, Math.min(stepNanos(), pauseNanos), this::resolve);
      return;
    }
    // The round does not wait for a slow name lookup, whose result a later round will use.
    enter(Phase.RESOLVING, budget.combineNanos(), this::round);
    addresses.refresh(this::round, failures::add);
  }

  private void round() {
    if (phase != Phase.RESOLVING) {
      return;
    }
    open.stream()
        .filter(candidate -> !candidate.stream.isResponsive())
        .forEach(candidate -> failures.add(candidate.stream.address(), Network.NO_RESPONSE));
    boolean urgent = isUrgent();
    List<Address> all = policy.addresses();
    // A load balancer may pick a failed member several times in a row, so each urgent round doubles
    // the number of parallel attempts through it.
    List<Address> shared = addresses.select(all, String::isEmpty).toList();
    int wanted =
        urgent && busy == 0 && !shared.isEmpty() ? Math.min(DOUBLED_MAX, 2 * open.size()) : 0;
    while (open.size() < wanted) {
      connect(shared.get(open.size() % shared.size()));
    }
    // Retries the addresses that rejected this client first, because a load balancer may now pick
    // another member.
    Set<Address> order = new LinkedHashSet<>(rejected);
    order.addAll(untried);
    order.addAll(all);
    order.retainAll(all);
    untried = order;
    rejected.clear();
    var unused = connectNext(urgent && open.size() < DOUBLED_MAX);
    enter(Phase.WAITING, open.isEmpty() ? backoffNanos() : stepNanos(), this::resolve);
  }

  private void connect(Address address) {
    var hello =
        dialer.hello().toBuilder().setMember(policy.target()).setAvoidedMember(policy.avoided());
    open.add(new Candidate(dialer, address, hello, this));
  }

  private boolean connectNext(boolean urgent) {
    for (Iterator<Address> each = untried.iterator(); each.hasNext(); ) {
      Address address = each.next();
      each.remove();
      if (!isInUse(address, urgent)) {
        connect(address);
        return true;
      }
    }
    return false;
  }

  /**
   * Whether an open attempt rules out another to the same address. Only an address that may lead to
   * different members gets parallel attempts.
   */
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
  public void failed(Candidate candidate, String reason) {
    open.remove(candidate);
    failures.add(candidate.stream.address(), reason);
    if (reason.equals(Network.NO_RESPONSE)) {
      timeouts++; // the next round is already scheduled
    } else if (reason.equals(Network.BUSY)) {
      busy++;
      if (!isUrgent()) {
        enter(Phase.WAITING, budget.jitter(stepNanos()), this::resolve);
      }
    } else {
      rejected.add(candidate.stream.address());
      // Another member may have room, so the round continues.
      busy += reason.contains(ClientProtocol.NO_ROOM) && budget.isSpent() ? 1 : 0;
      if (connectNext(false) || !open.isEmpty()) {
        return;
      }
      if (busy > 0 && budget.isSpent()) {
        enter(Phase.WAITING, budget.jitter(stepNanos()), this::resolve);
      } else {
        startWithin(backoffNanos());
      }
    }
  }
}
