package io.leasehold.internal.queue;

import io.leasehold.LeaseEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The tickets of one queue as a watch has reported them, and the local waiters among them. Methods
 * return the resulting actions, which the caller runs without a lock. Thread-safe.
 */
public final class QueueView {

  /** The most tickets that may precede a waiter; equal to the limit of a lease's own queue. */
  public static final int AHEAD_MAX = 1_000;

  /** From this many tickets on, receiving all events costs more than reading the queue again. */
  public static final int LONG = 16;

  /** A local call with a ticket, or a member's remote client. */
  public interface Waiter extends TurnListener {

    /**
     * Asks the waiter to trigger a watch event. Its ticket arrived in the watch's initial state,
     * and only a later change shows that this state is complete.
     */
    default void causeChange() {}

    /** Offers a distant waiter to watch only its {@linkplain Turns#blockers blockers}. */
    default void sleep(Ticket own, Blockers blockers) {}
  }

  private final String ticketPrefix;
  private final Turns turns;
  private final Map<String, Ticket> byName = new HashMap<>();
  private final NavigableMap<Long, Ticket> byNumber = new TreeMap<>();
  private final NavigableMap<Long, Waiter> waiters = new TreeMap<>();

  /**
   * The greatest token in any change or {@linkplain #applyWholeState whole state}. The watch has
   * reported all held leases with lower tokens.
   */
  private long knownUpTo;

  private long newestLocal;

  /**
   * The revocation events that still await {@link #revocationChecked}, by lease name. A later event
   * for the lease discards its entry.
   */
  private final Map<String, LeaseEvent> revocations = new HashMap<>();

  public QueueView(String ticketPrefix, Turns turns) {
    this.ticketPrefix = ticketPrefix;
    this.turns = turns;
  }

  /**
   * Returns whether a new caller should queue without reading the store first. False while the
   * watch lags behind this provider's own tickets, so that a stalled replica does not fill the
   * queue with waiters that cannot see their turn.
   */
  public synchronized boolean divertsNewcomers() {
    return newestLocal <= knownUpTo && turns.divertsNewcomers();
  }

  /** Adds a waiter. The watch may report its ticket before or after this call. */
  public synchronized Runnable register(long number, Waiter waiter) {
    waiters.put(number, waiter);
    newestLocal = Math.max(newestLocal, number);
    Ticket ticket = byNumber.get(number);
    if (ticket == null) {
      return () -> {};
    }
    if (number > knownUpTo) {
      return waiter::causeChange;
    }
    int turn = turns.turnOf(ticket);
    return turn != Turns.NONE ? () -> waiter.proceed(turn) : placed(number, waiter);
  }

  /** Decides how a waiter waits, once all the tickets ahead of it are known. */
  private Runnable placed(long number, Waiter waiter) {
    int ahead = byNumber.size() - byNumber.tailMap(number).size();
    if (ahead > AHEAD_MAX) {
      return waiter::reject;
    }
    Ticket own = byNumber.get(number);
    // A watch that many local waiters share is cheaper than their own watches.
    if (own == null || ahead < LONG * waiters.size()) {
      return () -> {};
    }
    Blockers blockers =
        turns.blockers(own, byNumber.headMap(number, false).descendingMap().values());
    // A blocker's watch costs about as much as the events of one ticket.
    boolean saves = blockers.suffice() && ahead >= 2 * blockers.needed();
    return saves ? () -> waiter.sleep(own, blockers) : () -> {};
  }

  /** Returns whether any ticket has no turn yet. */
  public synchronized boolean hasWaiters() {
    return turns.hasWaiters();
  }

  public synchronized boolean isLong() {
    return byNumber.size() >= LONG;
  }

  public synchronized void unregister(long number) {
    waiters.remove(number);
  }

  /**
   * Applies the result of reading a revoked lease from the store. If the lease is still held and
   * has had no event since, it counts as held again.
   */
  @SuppressWarnings("ReferenceEquality") // two revocations of one grant have equal events
  public synchronized List<Runnable> revocationChecked(LeaseEvent event, boolean stillHeld) {
    return revocations.get(event.name()) == event
            && revocations.remove(event.name(), event)
            && stillHeld
        ? apply(
            new LeaseEvent(
                LeaseEvent.Kind.CURRENT,
                event.name(),
                event.owner(),
                event.node(),
                event.fencingToken(),
                ""))
        : List.of();
  }

  public synchronized List<Runnable> apply(LeaseEvent event) {
    update(event);
    long token = event.fencingToken();
    if (event.kind() != LeaseEvent.Kind.CURRENT) {
      return advanceTo(token);
    }
    List<Runnable> actions = advanceTo(knownUpTo);
    Waiter waiter = token > knownUpTo ? waiters.get(token) : null;
    if (waiter != null) {
      actions.add(waiter::causeChange);
    }
    return actions;
  }

  /**
   * Applies an initial state that was read at one instant, and so needs no later change, or all
   * changes of one instant after that.
   */
  public synchronized List<Runnable> applyWholeState(List<LeaseEvent> state) {
    state.forEach(this::update);
    return advanceTo(state.stream().mapToLong(LeaseEvent::fencingToken).max().orElse(0));
  }

  private List<Runnable> advanceTo(long token) {
    List<Runnable> actions = new ArrayList<>();
    if (token > knownUpTo) {
      waiters
          .subMap(knownUpTo, false, token, true)
          .forEach((number, waiter) -> actions.add(placed(number, waiter)));
      knownUpTo = token;
    }
    for (Ticket ticket : turns.advance(knownUpTo)) {
      Waiter waiter = waiters.get(ticket.number());
      if (waiter != null) {
        int turn = turns.turnOf(ticket);
        actions.add(() -> waiter.proceed(turn));
      }
    }
    return actions;
  }

  /** A revoked lease counts as free, because no further event follows an unsafe revocation. */
  private void update(LeaseEvent event) {
    boolean held =
        event.kind() == LeaseEvent.Kind.CURRENT || event.kind() == LeaseEvent.Kind.GRANTED;
    String owner = held ? event.owner() : null;
    if (!event.name().startsWith(ticketPrefix)) {
      revocations.compute(
          event.name(), (_, _) -> event.kind() == LeaseEvent.Kind.REVOKED ? event : null);
      turns.holderChanged(event.name(), owner);
      return;
    }
    Ticket ticket =
        owner == null ? null : Ticket.of(ticketPrefix, event.name(), owner, event.fencingToken());
    Ticket former = ticket == null ? byName.remove(event.name()) : byName.put(event.name(), ticket);
    if (former != null && !former.equals(ticket)) {
      byNumber.remove(former.number());
      turns.remove(former);
    }
    if (ticket != null && !ticket.equals(former)) {
      byNumber.put(ticket.number(), ticket);
      turns.add(ticket);
    }
  }
}
