package io.leasehold.memory;

import io.leasehold.time.Ticker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The in-memory equivalent of the replicated state machine. A grant ends by release, expiry,
 * takeover or revocation, and the same step hands the lease over to the first live waiter ({@link
 * #end}). Guarded by the store's lock.
 */
final class StoreRules {

  /** The maximum number of waiters per lease, as in the replicated store. */
  static final int WAITERS_MAX = 1_000;

  private final Ticker ticker;
  private final Consumer<StoreEvent> listener;
  private final NavigableMap<String, StoredLease> leases = NameOrder.newMap();
  private long lastToken;
  private long lastOrdinal;

  /** A lower bound on the time of the next expiry. */
  private OptionalLong dueNanos = OptionalLong.empty();

  /**
   * @param listener receives each event in order; must not call back into this object
   */
  StoreRules(Ticker ticker, long tokenBase, Consumer<StoreEvent> listener) {
    this.ticker = ticker;
    this.lastToken = tokenBase;
    this.listener = listener;
  }

  Session open(LeaseClient client) {
    return new Session(client, ++lastOrdinal, ticker.nanos());
  }

  Collection<StoredLease> all() {
    return List.copyOf(leases.values());
  }

  /** Returns the leases with a prefix whose names follow {@code after}. */
  List<StoredLease> page(String prefix, String after, int limit) {
    return NameOrder.page(leases, prefix, after, limit);
  }

  Optional<StoredLease> find(String name) {
    return Optional.ofNullable(leases.get(name));
  }

  /**
   * Grants a lease that is free, expired, held by the requester or reclaimable. Otherwise queues or
   * rejects the request.
   */
  StoreReply acquire(String name, Requester requester, boolean queued, boolean reclaim) {
    makeWay(name, requester, reclaim);
    StoredLease lease = leases.get(name);
    if (lease == null) {
      return new StoreReply.Granted(grant(name, requester, List.of()));
    }
    if (lease.claim().equals(requester)) {
      return new StoreReply.Granted(lease.token());
    }
    return queued ? queue(lease, requester) : new StoreReply.HeldByOther();
  }

  private void makeWay(String name, Requester requester, boolean reclaim) {
    StoredLease lease = leases.get(name);
    if (lease == null) {
      return;
    }
    if (lease.claim().isOfSameHolderAs(requester)) {
      // End the old grant, so that the new one gets a new token. The requester no longer considers
      // it valid, or it would have asked for a confirmation instead.
      end(lease, event(StoreEvent.Kind.RELEASED, lease, "acquired again by its holder"));
    } else if (reclaim && isOlderSelf(lease.claim(), requester)) {
      reclaim(lease, requester);
    }
  }

  private static boolean isOlderSelf(Requester holder, Requester requester) {
    return holder.owner().equals(requester.owner())
        && holder.session().isOlderThan(requester.session());
  }

  /** Transfers a lease to its owner's newer session, ahead of the waiters, which stay queued. */
  private void reclaim(StoredLease lease, Requester requester) {
    listener.accept(
        event(
            StoreEvent.Kind.TAKEN_OVER,
            lease,
            "the same owner reclaimed it on node " + requester.session().client().name()));
    grant(lease.name(), requester, lease.queueWithout(requester));
  }

  private StoreReply queue(StoredLease lease, Requester requester) {
    List<Requester> queue = lease.queueWithout(requester);
    if (queue.size() >= WAITERS_MAX) {
      return new StoreReply.Refused(
          "the lease has reached its limit of " + WAITERS_MAX + " waiters");
    }
    queue.add(requester);
    leases.put(lease.name(), lease.withQueue(queue));
    dueBy(requester.expiryNanos());
    return new StoreReply.Queued();
  }

  boolean confirm(String name, Session session, long token) {
    return find(name)
        .filter(lease -> lease.isHeldBy(session, token))
        .filter(lease -> lease.revokedUntilNanos().isEmpty())
        .isPresent();
  }

  /** Changes the expiry of a lease that is alone in its session. */
  void expireAfter(StoredLease lease, long ttlNanos) {
    Requester old = lease.claim();
    old.session().renew(ticker.nanos());
    Requester claim =
        new Requester(old.session(), old.owner(), ttlNanos, old.acquisitionId(), old.value());
    leases.put(
        lease.name(),
        new StoredLease(lease.name(), claim, lease.token(), OptionalLong.empty(), lease.queue()));
    dueBy(claim.expiryNanos());
  }

  /** Releases the given grant, if it is still the current one. */
  void release(String name, Session session, long token) {
    find(name)
        .filter(lease -> lease.isHeldBy(session, token))
        .ifPresent(lease -> end(lease, event(StoreEvent.Kind.RELEASED, lease, "released")));
  }

  /** Undoes an acquire, whether queued or granted. */
  void leave(String name, Session session, long acquisitionId) {
    StoredLease lease = leases.get(name);
    if (lease == null) {
      return;
    }
    if (lease.claim().is(session, acquisitionId)) {
      end(lease, event(StoreEvent.Kind.RELEASED, lease, "acquire withdrawn"));
      return;
    }
    List<Requester> queue = new ArrayList<>(lease.queue());
    queue.removeIf(waiter -> waiter.is(session, acquisitionId));
    leases.put(name, lease.withQueue(queue));
  }

  /**
   * Revokes a grant.
   *
   * @return whether the grant existed
   */
  boolean revoke(String name, long token, String reason, boolean unsafe) {
    StoredLease lease = leases.get(name);
    if (lease == null || lease.token() != token) {
      return false;
    }
    StoreEvent event = event(StoreEvent.Kind.REVOKED, lease, "an operator revoked it: " + reason);
    if (unsafe) {
      end(lease, event);
    } else if (lease.revokedUntilNanos().isEmpty()) {
      leases.put(name, lease.revokedUntil(lease.expiryNanos()));
      listener.accept(event);
    }
    return true;
  }

  /** Removes a session's waiters and frees its leases, except those with the given tokens. */
  void close(Session session, Set<Long> leftToExpire) {
    // Remove waiters first, so that no lease is handed over to the closing session.
    for (StoredLease lease : all()) {
      List<Requester> queue = new ArrayList<>(lease.queue());
      if (queue.removeIf(waiter -> waiter.session() == session)) {
        leases.put(lease.name(), lease.withQueue(queue));
      }
    }
    for (StoredLease lease : all()) {
      if (lease.claim().session() == session && !leftToExpire.contains(lease.token())) {
        end(lease, event(StoreEvent.Kind.RELEASED, lease, "its node was closed"));
      }
    }
  }

  /** Expires the holders and waiters whose sessions were not renewed in time. */
  void expireDue() {
    long nowNanos = ticker.nanos();
    if (dueNanos.isEmpty() || nowNanos - dueNanos.getAsLong() < 0) {
      return;
    }
    dueNanos = OptionalLong.empty();
    for (StoredLease lease : all()) {
      expireWaiters(lease, nowNanos);
    }
    for (StoredLease lease : all()) {
      if (lease.isDueAt(nowNanos)) {
        end(lease, event(StoreEvent.Kind.EXPIRED, lease, "not renewed within its TTL"));
      }
    }
    for (StoredLease lease : leases.values()) {
      dueBy(lease.expiryNanos());
      lease.queue().forEach(waiter -> dueBy(waiter.expiryNanos()));
    }
  }

  /** When {@link #expireDue()} should be called next. */
  OptionalLong dueNanos() {
    return dueNanos;
  }

  private void expireWaiters(StoredLease lease, long nowNanos) {
    List<Requester> living = new ArrayList<>();
    for (Requester waiter : lease.queue()) {
      if (waiter.livesAt(nowNanos)) {
        living.add(waiter);
      } else {
        skip(lease.name(), waiter);
      }
    }
    leases.put(lease.name(), lease.withQueue(living));
  }

  private void skip(String name, Requester waiter) {
    listener.accept(
        new StoreEvent(StoreEvent.Kind.SKIPPED, name, waiter, 0, "not renewed within its TTL"));
  }

  /** Ends a grant and hands the lease over to the first live waiter, if any. */
  private void end(StoredLease lease, StoreEvent how) {
    listener.accept(how);
    List<Requester> queue = new ArrayList<>(lease.queue());
    while (!queue.isEmpty()) {
      Requester next = queue.removeFirst();
      if (next.livesAt(ticker.nanos())) {
        grant(lease.name(), next, queue);
        return;
      }
      skip(lease.name(), next);
    }
    leases.remove(lease.name());
  }

  private long grant(String name, Requester to, List<Requester> queue) {
    StoredLease lease = new StoredLease(name, to, ++lastToken, OptionalLong.empty(), queue);
    leases.put(name, lease);
    dueBy(lease.expiryNanos());
    listener.accept(event(StoreEvent.Kind.GRANTED, lease, "granted"));
    return lease.token();
  }

  private void dueBy(long nanos) {
    if (dueNanos.isEmpty() || nanos - dueNanos.getAsLong() < 0) {
      dueNanos = OptionalLong.of(nanos);
    }
  }

  private static StoreEvent event(StoreEvent.Kind kind, StoredLease lease, String message) {
    return new StoreEvent(kind, lease.name(), lease.claim(), lease.token(), message);
  }
}
