package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.remote.FailoverPolicy.Event;
import io.leasehold.raft.internal.remote.FailoverPolicy.Failures;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a member to connect to. Tries the standby first, and then opens new connections in
 * rounds. Slow attempts continue in parallel with those of later rounds. {@link FailoverPolicy}
 * chooses the pauses. Confined to the strand.
 */
final class MemberSearch implements Candidate.Observer {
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
  private final RandomGenerator random;
  private final Owner owner;
  private final List<Candidate> open = new ArrayList<>();

  private final Set<Address> rejected = new LinkedHashSet<>();
  private final FullMembers full = new FullMembers();
  private Set<Address> untried = new LinkedHashSet<>();
  private Timer.Cancellable next = () -> {};
  private long nextNanos;
  private Phase phase = Phase.IDLE;
  private Failures history = Failures.NONE;

  private enum Phase {
    IDLE,
    /** Waits after a lost stream, until a request needs a new one. */
    SPREADING,
    WAITING,
    /** Waits after full members, whatever the requests. */
    BACKING_OFF,
    RESOLVING
  }

  /** Decides where to connect, and which stream to use. */
  interface Owner {

    /** Returns the addresses to try, in order. */
    List<Address> addresses();

    /** Returns the only acceptable member; empty for any. */
    String target();

    /**
     * Returns the member that new connections must avoid, because they would replace the stream in
     * use; empty for none.
     */
    String avoided();

    FailoverState state();

    /** Returns the stream that was selected last, which may have ended. */
    @Nullable MemberStream latest();

    /** A member has sent its first response or a new topology. May select or fail the stream. */
    void responded(Candidate candidate);

    void passed(Candidate candidate);
  }

  MemberSearch(
      Candidate.Dialer dialer,
      MemberAddresses addresses,
      Standby standby,
      RandomGenerator random,
      Owner owner) {
    this.dialer = dialer;
    this.runtime = dialer.runtime();
    this.budget = dialer.budget();
    this.addresses = addresses;
    this.standby = standby;
    this.random = random;
    this.owner = owner;
  }

  void start() {
    startWithin(0);
  }

  /** Starts a search after the stream was lost. */
  void restart() {
    boolean first = phase == Phase.IDLE && history.rejections() == 0;
    if (first) {
      enter(Phase.SPREADING, pauseNanos(Event.LOST), this::resolve);
    } else {
      startWithin(pauseNanos(Event.REJECTED));
    }
  }

  /** Brings the next round forward, because a request is waiting for a stream. */
  void hurry() {
    if (phase != Phase.BACKING_OFF) {
      startWithin(phase == Phase.SPREADING ? 0 : pauseNanos(Event.PENDING));
    }
  }

  /** Starts the next round now, unless an attempt is in progress or members are overloaded. */
  void proceed() {
    if (open.isEmpty() && history.busy() == 0 && phase != Phase.BACKING_OFF) {
      start();
    }
  }

  /** Starts the next round after a pause, unless it is due earlier. */
  private void startWithin(long pauseNanos) {
    boolean earlier = runtime.nowNanos() + pauseNanos - nextNanos < 0;
    if (phase == Phase.IDLE || (phase != Phase.RESOLVING && earlier)) {
      enter(Phase.WAITING, pauseNanos, this::resolve);
    }
  }

  private long pauseNanos(Event event) {
    MemberStream latest = owner.latest();
    return pauseNanos(event, latest == null ? 0 : latest.spreadNanos());
  }

  /** Records an event, and returns the pause before the next round. */
  private long pauseNanos(Event event, long spreadNanos) {
    history = history.plus(event);
    MemberStream latest = owner.latest();
    boolean responsive = latest != null && latest.isResponsive();
    return FailoverPolicy.next(
            budget.situation(owner.state(), spreadNanos, responsive), event, history, open.size())
        .draw(random);
  }

  /** Notes that the client is served again. */
  void reset() {
    history = Failures.NONE;
  }

  /** Ends the search. Its best remaining stream may become the standby. */
  void stop() {
    phase = Phase.IDLE;
    next.cancel();
    untried.clear();
    rejected.clear();
    full.clear();
    responsive().forEach(candidate -> standby.offer(take(candidate)));
    List.copyOf(open).forEach(candidate -> standby.offer(take(candidate)));
    standby.searchEnded();
  }

  /** Returns the candidates whose streams are {@linkplain MemberStream#isResponsive responsive}. */
  List<Candidate> responsive() {
    return open.stream().filter(candidate -> candidate.stream.isResponsive()).toList();
  }

  /** Returns the streams of all attempts in progress. */
  Stream<MemberStream> streams() {
    return open.stream().map(candidate -> candidate.stream);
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
    MemberStream spare = standby.take(owner.target());
    if (spare != null) {
      open.add(new Candidate(dialer, spare, this));
      enter(Phase.WAITING, pauseNanos(Event.PROBING, spare.spreadNanos()), this::resolve);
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
    for (Candidate candidate : open) {
      if (!candidate.stream.isResponsive()) {
        failures.add(candidate.stream.address(), StreamFailure.TIMEOUT.reason());
        noteFailure(candidate.stream.address());
      }
    }
    boolean urgent = owner.state() == FailoverState.NEAR_DEADLINE;
    List<Address> all = owner.addresses();
    // A load balancer may pick a failed member several times in a row, so each urgent round doubles
    // the number of parallel attempts through it.
    List<Address> shared = addresses.select(all, String::isEmpty).toList();
    int wanted =
        urgent && history.busy() == 0 && !shared.isEmpty()
            ? Math.min(DOUBLED_MAX, 2 * open.size())
            : 0;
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
    var _ = connectNext(urgent && open.size() < DOUBLED_MAX);
    enter(
        Phase.WAITING, pauseNanos(open.isEmpty() ? Event.REJECTED : Event.PENDING), this::resolve);
  }

  private void connect(Address address) {
    var hello =
        dialer.hello().toBuilder().setMember(owner.target()).setAvoidedMember(owner.avoided());
    open.add(new Candidate(dialer, address, hello, owner.latest() == null, this));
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
    full.clear();
    owner.responded(candidate);
  }

  @Override
  public void passed(Candidate candidate) {
    owner.passed(candidate);
  }

  @Override
  public void failed(Candidate candidate, StreamFailure failure) {
    open.remove(candidate);
    Address address = candidate.stream.address();
    failures.add(address, failure.reason());
    switch (failure.kind()) {
      case TIMEOUT -> history = history.plus(Event.TIMED_OUT); // the next round is scheduled
      case BUSY -> {
        long pauseNanos = pauseNanos(Event.BUSY);
        if (owner.state() != FailoverState.NEAR_DEADLINE || phase == Phase.BACKING_OFF) {
          enter(Phase.WAITING, pauseNanos, this::resolve);
        }
      }
      case FULL -> {
        // A member that has evicted the standby may still have room for an active stream.
        if (candidate.stream.member().isEmpty()) {
          full.add(failure.member().isEmpty() ? addresses.memberAt(address) : failure.member());
        }
        continueRound(address);
      }
      case OTHER -> {
        noteFailure(address);
        continueRound(address);
      }
    }
  }

  /** Only an address that has worked shows a failed member. Others may be unreachable from here. */
  private void noteFailure(Address address) {
    MemberStream latest = owner.latest();
    if (latest != null && latest.address().equals(address)) {
      full.failed();
    }
  }

  /** Tries the round's next address, whose member may be running and have room. */
  private void continueRound(Address failed) {
    rejected.add(failed);
    if (phase == Phase.BACKING_OFF || connectNext(false)) {
      return;
    }
    if (full.leaveNoPlace(addresses.memberCount(), budget.hasClaims())) {
      full.clear();
      enter(Phase.BACKING_OFF, pauseNanos(Event.FULL), this::resolve);
    } else if (open.isEmpty()) {
      startWithin(pauseNanos(Event.REJECTED));
    }
  }
}
