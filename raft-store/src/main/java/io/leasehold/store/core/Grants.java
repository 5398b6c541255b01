package io.leasehold.store.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Starts and ends grants and emits their events. Confined to one entry's {@link Transaction}.
 *
 * <p>A grant ends by release, expiry, takeover, revocation or session close. Except for a reclaim,
 * the same command hands the lease to the first live waiter ({@link #end}).
 */
final class Grants {

  private final Transaction transaction;
  private final Limits limits;

  /** The events to return to each session whose batch this entry executes. */
  private final Map<SessionId, List<Event>> replyNews = new HashMap<>();

  Grants(Transaction transaction, Limits limits) {
    this.transaction = transaction;
    this.limits = limits;
  }

  /** Appends a session's events of this entry to a list, instead of leaving them pending. */
  void reportTo(SessionId session, List<Event> news) {
    replyNews.put(session, news);
  }

  /** Grants a free lease. The command's reply reports the grant. */
  long grantFree(String name, Waiter requester) {
    transaction.state(transaction.state().withLeasesChangedBy(1));
    return grant(name, requester, List.of(), true);
  }

  /** Ends a grant and hands the lease to the first live waiter, or frees it if there is none. */
  void end(HeldLease lease, Event how, boolean byOwnCommand) {
    forget(lease);
    emit(how, byOwnCommand);

    List<Waiter> queue = new ArrayList<>(lease.queue());
    while (!queue.isEmpty()) {
      Waiter next = queue.removeFirst();
      if (isLiving(next)) {
        grant(lease.name(), next, queue, false);
        return;
      }
      skip(next, lease.name());
    }
    transaction.removeLease(lease.name());
    transaction.state(transaction.state().withLeasesChangedBy(-1));
  }

  /** Moves a lease to the same owner's newer session, bypassing the queue. */
  void takeOver(HeldLease lease, Waiter requester) {
    forget(lease);
    emit(
        new Event.TakenOver(lease.name(), lease.holder(), lease.token(), requester.holder()),
        false);
    List<Waiter> queue = new ArrayList<>(lease.queue());
    lease
        .placeOf(requester.holder())
        .ifPresent(place -> {
          queue.remove(place);
          withdraw(place, lease.name());
        });
    grant(lease.name(), requester, queue, true);
  }

  /** Revokes a grant: freezes its expiry, so that renewals no longer extend it. */
  void revoke(HeldLease lease, Event.Revoked event) {
    long expiryNanos = lease.expiryNanos(renewedNanos(lease));
    transaction.put(lease.revokedUntil(expiryNanos));
    transaction.putRevoked(lease.claim(), expiryNanos);
    mixIntoDigest(lease.holder().session(), lease.token());
    emit(event, false);
  }

  private long grant(String name, Waiter to, List<Waiter> queue, boolean byOwnCommand) {
    transaction.state(transaction.state().withNextToken());
    rememberTtl(name, to);
    long token = transaction.state().lastToken();
    HeldLease lease =
        new HeldLease(
            name,
            to.holder(),
            token,
            to.ttlNanos(),
            to.acquisitionId(),
            OptionalLong.empty(),
            queue,
            to.value());
    transaction.put(lease);
    transaction.putClaim(lease.claim());
    mixIntoDigest(to.holder().session(), token);
    emit(
        new Event.Granted(name, to.holder(), token, to.ttlNanos(), to.acquisitionId(), to.value()),
        byOwnCommand);
    return token;
  }

  private void rememberTtl(String name, Waiter to) {
    StoreState state = transaction.state();
    StoreMemory memory = state.memory();
    if (memory.isGateOpen()
        && !memory.ttls().includes(to.ttlNanos(), state.leaseTimeNanos())
        && StoreMemory.RecentTtls.counts(name, to.holder().owner())) {
      transaction.state(state.with(memory.withTtl(to.ttlNanos(), state.leaseTimeNanos())));
    }
  }

  private void forget(HeldLease lease) {
    transaction.removeClaim(lease.claim());
    if (lease.isRevoked()) {
      transaction.removeRevoked(lease.claim());
    } else {
      mixIntoDigest(lease.holder().session(), lease.token());
    }
  }

  /** Toggles a token in its session's digest. */
  private void mixIntoDigest(SessionId id, long token) {
    Session session = sessionOfClaim(id);
    transaction.put(session.withDigest(Session.digestWith(session.heldDigest(), token)));
  }

  /** Ends the claim of a waiter that leaves a queue. */
  void withdraw(Waiter waiter, String name) {
    transaction.removeClaim(waiter.claimOn(name));
  }

  /** Like {@link #withdraw}, and notifies the waiter. */
  void skip(Waiter waiter, String name) {
    withdraw(waiter, name);
    emit(new Event.Skipped(name, waiter.holder(), waiter.acquisitionId()), false);
  }

  /** A waiter that was not renewed within its TTL may be dead and must not get a grant. */
  boolean isLiving(Waiter waiter) {
    return sessionOfClaim(waiter.holder().session())
        .outlives(waiter.ttlNanos(), transaction.leaseTimeNanos());
  }

  boolean isDue(HeldLease lease) {
    return transaction.leaseTimeNanos() >= lease.expiryNanos(renewedNanos(lease));
  }

  /** Whether the holder has given the lease up by closing its session. */
  boolean isAbandoned(HeldLease lease) {
    return sessionOfClaim(lease.holder().session()).isClosed();
  }

  private long renewedNanos(HeldLease lease) {
    return sessionOfClaim(lease.holder().session()).renewedNanos();
  }

  /** The session always exists, because it is removed only after its last claim. */
  Session sessionOfClaim(SessionId id) {
    return transaction.session(id).orElseThrow();
  }

  /** Notifies watchers, and the affected session unless a command's reply reports the event. */
  private void emit(Event event, boolean byOwnCommand) {
    transaction.add(event);
    // Omit the grant's value, which the holder knows, to keep replies and pending events small.
    Event own = event instanceof Event.Granted granted ? granted.withoutValue() : event;
    SessionId concerned = event.holder().session();
    List<Event> news = replyNews.get(concerned);
    if (news == null) {
      addPendingEvent(concerned, own);
    } else if (!byOwnCommand) {
      news.add(own);
    }
  }

  private void addPendingEvent(SessionId id, Event event) {
    Session session = sessionOfClaim(id);
    if (session.newsLost()) {
      return;
    }
    List<Event> pending = new ArrayList<>(transaction.news(id));
    if (pending.size() >= limits.newsPerSession()) {
      transaction.put(session.withNewsLost(true));
      transaction.putNews(id, List.of());
    } else {
      pending.add(event);
      transaction.putNews(id, pending);
    }
  }
}
