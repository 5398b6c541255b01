package io.leasehold.harness.check;

import io.leasehold.harness.check.history.Handle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization of the calls on one lease.
 *
 * <p>Processes the returns in time order and tracks every possible state: the holder, the last
 * token, and which calls in flight have taken effect (Wing and Gong's search with Lowe's
 * just-in-time linearization). When a call returns, the states in which it cannot have taken effect
 * are dropped. If none remains, the history is not linearizable.
 *
 * <p>Some transitions need no call. A hold may end once it may have been released, revoked or
 * expired, but not before its last alive sample. An acquire with an unknown outcome may hold the
 * lease unreported for as long as S15 allows. Tokens order the grants, which keeps the states few.
 * The search abandons a lease with more than {@value #STATES_MAX} states or more than 64 concurrent
 * calls.
 */
final class OrderSearch {

  private static final int STATES_MAX = 20_000;
  private static final long NOBODY = 0;

  /**
   * A state the lease can be in.
   *
   * @param holder a token, {@link #NOBODY}, or the negated number of a holder with an unreported
   *     grant
   * @param lastToken the greatest token granted
   * @param effective the slots of the calls in flight that have taken effect
   */
  private record State(long holder, long lastToken, long effective) {}

  /** An instant at which a call begins or returns. */
  private record Step(long at, boolean returns, Call call) {}

  /** An interval in which an acquire may have held the lease without reporting a grant. */
  private record HiddenHold(long number, long from, long to) {}

  private final History history;
  private final LeaseHistory lease;
  private final double drift;
  private final Map<Long, Hold> holds = new HashMap<>();
  private final Map<Long, Long> mayEndFrom = new HashMap<>();
  private final Map<Call, Set<Long>> endedBy = new HashMap<>();
  private final Map<Handle, Long> numbers = new HashMap<>();
  private final List<Handle> handles = new ArrayList<>();
  private final Deque<HiddenHold> futureHiddenHolds = new ArrayDeque<>();
  private final List<HiddenHold> hiddenHolds = new ArrayList<>();
  private final @Nullable Call[] slots = new Call[Long.SIZE];
  private Set<State> states = Set.of(new State(NOBODY, 0, 0));
  private long now = Long.MIN_VALUE;

  OrderSearch(History history, LeaseHistory lease) {
    this.history = history;
    this.lease = lease;
    drift = history.header().parameters().drift();
    UnsafeEnds unsafe = new UnsafeEnds(history, lease);
    for (int i = 0; i < lease.holds().size(); i++) {
      Hold hold = lease.holds().get(i);
      holds.put(hold.token(), hold);
      mayEndFrom.put(hold.token(), Math.min(unsafe.earliest(i), earliestEnd(hold)));
      if (hold.release() != null && hold.grantedAt() < hold.release().invokedAt()) {
        endedBy.computeIfAbsent(hold.release(), none -> new HashSet<>()).add(hold.token());
      }
    }
    lease.calls().stream().map(this::hiddenHold).forEach(this::expect);
  }

  private long earliestEnd(Hold hold) {
    if (hold.acquire() == null) {
      return Long.MIN_VALUE;
    }
    long end =
        Math.min(
            EarliestEnd.byIntent(history, lease, hold),
            EarliestEnd.byExpiry(hold.acquire(), drift));
    return Math.max(end, hold.lastAliveAt());
  }

  private @Nullable HiddenHold hiddenHold(Call call) {
    if (call.mayHideAGrant()) {
      long abandonedAt = Math.min(call.returnedAt(), history.nodeOf(call.handle()).endedAt());
      long ttl = (long) (call.invoke().ttlNanos() * (1 + drift));
      long due =
          history.faultFree().after(abandonedAt, ttl + history.header().parameters().answerNanos());
      return new HiddenHold(number(call.handle()), call.invokedAt(), due);
    }
    return call.isRefusal() && call.invoke().waitNanos() > 0
        ? new HiddenHold(number(call.handle()), call.invokedAt(), call.returnedAt())
        : null;
  }

  private void expect(@Nullable HiddenHold hiddenHold) {
    if (hiddenHold != null) {
      futureHiddenHolds.add(hiddenHold);
    }
  }

  private long number(Handle handle) {
    return numbers.computeIfAbsent(
        handle,
        unknown -> {
          handles.add(unknown);
          return (long) handles.size();
        });
  }

  void run(Findings findings) {
    for (Step step : steps()) {
      if (step.returns()) {
        Set<State> before = states;
        states = statesAfter(step);
        findings.checked(Rule.LIN, 1);
        if (states.isEmpty()) {
          violated(step, before, findings);
          return;
        }
        if (states.size() > STATES_MAX) {
          return;
        }
      } else if (!takeSlot(step.call())) {
        return;
      }
    }
  }

  private List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    for (Call call : lease.calls()) {
      boolean hasResult = call.isRefusal() || (call.isGrant() && call.token() != 0);
      if (hasResult) {
        long from = call.isRefusal() ? refusedFrom(call) : call.invokedAt();
        steps.add(new Step(Math.min(from, call.returnedAt()), false, call));
      }
      if (hasResult || (call.isRelease() && call.isOk() && endedBy.containsKey(call))) {
        steps.add(new Step(call.returnedAt(), true, call));
      }
    }
    steps.sort(Comparator.comparingLong(Step::at).thenComparing(Step::returns));
    return steps;
  }

  /**
   * A waiter times out unless it has learned of its grant, so the last owner may have handed the
   * lease over as much as a response time earlier.
   */
  private long refusedFrom(Call refusal) {
    long answerNanos = history.header().parameters().answerNanos();
    return Math.max(
        refusal.invokedAt(), JustifiedRejections.refusedFrom(refusal, drift) - answerNanos);
  }

  private boolean takeSlot(Call call) {
    for (int slot = 0; slot < slots.length; slot++) {
      if (slots[slot] == null) {
        slots[slot] = call;
        return true;
      }
    }
    return false;
  }

  private int slotOf(Call call) {
    for (int slot = 0; slot < slots.length; slot++) {
      Call taken = slots[slot];
      if (taken != null && taken.id() == call.id()) {
        return slot;
      }
    }
    return -1;
  }

  /** Advances all states to a call's return and keeps those in which the call has taken effect. */
  private Set<State> statesAfter(Step step) {
    while (!futureHiddenHolds.isEmpty() && futureHiddenHolds.peek().from() <= step.at()) {
      hiddenHolds.add(futureHiddenHolds.remove());
    }
    hiddenHolds.removeIf(hiddenHold -> hiddenHold.to() < now);
    now = step.at();
    int slot = slotOf(step.call());
    long bit = slot < 0 ? 0 : 1L << slot;
    Set<Long> ended = endedBy.getOrDefault(step.call(), Set.of());
    Set<State> after = new HashSet<>();
    Set<State> seen = new HashSet<>(states);
    Deque<State> open = new ArrayDeque<>(states);
    while (!open.isEmpty() && seen.size() <= STATES_MAX) {
      State state = open.remove();
      boolean done = slot < 0 ? !ended.contains(state.holder()) : (state.effective() & bit) != 0;
      if (done) {
        after.add(new State(state.holder(), state.lastToken(), state.effective() & ~bit));
      } else {
        follow(
            state,
            next -> {
              if (seen.add(next)) {
                open.add(next);
              }
            });
      }
    }
    if (slot >= 0) {
      slots[slot] = null;
    }
    return open.isEmpty() ? after : seen;
  }

  /**
   * Passes each successor of a state to {@code next}. A refusal changes nothing, so it takes effect
   * as early as it can; trying each subset of concurrent refusals would exceed the state limit.
   */
  private void follow(State state, Consumer<State> next) {
    long refused = state.effective() | refusalsExplainedBy(state.holder());
    if (refused != state.effective()) {
      next.accept(new State(state.holder(), state.lastToken(), refused));
      return;
    }
    if (state.holder() != NOBODY && mayEnd(state.holder())) {
      next.accept(new State(NOBODY, state.lastToken(), state.effective()));
    }
    if (state.holder() == NOBODY) {
      for (HiddenHold hiddenHold : hiddenHolds) {
        next.accept(new State(-hiddenHold.number(), state.lastToken(), state.effective()));
      }
    }
    for (int slot = 0; slot < slots.length; slot++) {
      Call call = slots[slot];
      long bit = 1L << slot;
      if (call == null || call.isRefusal() || (state.effective() & bit) != 0) {
        continue;
      }
      long effective = state.effective() | bit;
      if (state.holder() == call.token()) {
        next.accept(new State(state.holder(), state.lastToken(), effective));
      } else if (call.token() > state.lastToken() && isFreeFor(state.holder(), call.handle())) {
        next.accept(new State(call.token(), call.token(), effective));
      }
    }
  }

  /** The slots of the refusals in flight that are correct while this holder has the lease. */
  private long refusalsExplainedBy(long holder) {
    long explained = 0;
    for (int slot = 0; holder != NOBODY && slot < slots.length; slot++) {
      Call call = slots[slot];
      if (call != null && call.isRefusal() && !holderOf(holder).equals(call.handle())) {
        explained |= 1L << slot;
      }
    }
    return explained;
  }

  private boolean mayEnd(long holder) {
    return holder < 0 || mayEndFrom.getOrDefault(holder, Long.MIN_VALUE) <= now;
  }

  /**
   * Whether the handle can be granted the lease. It can even if the store still lists the handle's
   * old hold, once that hold is no longer alive.
   */
  private boolean isFreeFor(long holder, Handle handle) {
    if (holder == NOBODY) {
      return true;
    }
    Hold hold = holds.get(holder);
    return holderOf(holder).equals(handle) && (hold == null || hold.lastAliveAt() <= now);
  }

  private Handle holderOf(long holder) {
    if (holder < 0) {
      return handles.get((int) -holder - 1);
    }
    Hold hold = holds.get(holder);
    if (hold == null) {
      throw new IllegalStateException("no hold has token " + holder);
    }
    return hold.handle();
  }

  private void violated(Step step, Set<State> before, Findings findings) {
    List<Evidence> evidence = new ArrayList<>();
    before.stream()
        .map(State::holder)
        .filter(holder -> holder > 0)
        .distinct()
        .sorted()
        .map(holds::get)
        .forEach(hold -> evidence.add(Evidence.grantOf("may have held it", hold)));
    evidence.add(Evidence.of("cannot be ordered", step.call()));
    for (Call call : slots) {
      if (call != null) {
        evidence.add(Evidence.of("in flight", call));
      }
    }
    findings.violated(
        Rule.LIN,
        lease.name(),
        step.at(),
        "no linearization of the calls matches their results",
        evidence);
  }
}
