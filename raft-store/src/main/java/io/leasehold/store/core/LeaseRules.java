package io.leasehold.store.core;

import io.leasehold.LeaseLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Executes lease commands. Confined to one entry. */
final class LeaseRules {

  static final long TTL_NANOS_MAX = LeaseLimits.TTL_MAX.toNanos();

  private final Transaction transaction;
  private final Limits limits;
  private final Grants grants;

  /** The claims that the closes of this entry have ended. */
  private int closedClaims;

  LeaseRules(Transaction transaction, Limits limits, Grants grants) {
    this.transaction = transaction;
    this.limits = limits;
    this.grants = grants;
  }

  Reply acquire(Command.Acquire command, Session session) {
    Optional<String> fault = faultIn(command);
    if (fault.isPresent()) {
      return new Reply.Refused(fault.get());
    }
    if (transaction.session(session.id()).isEmpty()) {
      return new Reply.Refused("the session was closed by the same batch");
    }
    Holder holder = new Holder(session.id(), session.node(), command.owner());
    Waiter requester =
        new Waiter(holder, command.ttlNanos(), command.acquisitionId(), command.value());
    Optional<String> conflict = conflictOf(command, holder);
    if (conflict.isPresent()) {
      return new Reply.Refused(conflict.get());
    }
    endReplaceableGrant(command, requester, session);

    Optional<HeldLease> lease = transaction.lease(command.name());
    if (lease.isEmpty()) {
      return transaction.state().leases() < limits.leases()
          ? new Reply.Granted(grants.grantFree(command.name(), requester))
          : new Reply.Refused("the store holds its limit of " + limits.leases() + " leases");
    }
    HeldLease held = lease.get();
    if (held.holder().equals(holder)) {
      return ownHold(held, requester);
    }
    return command.queued()
        ? queue(held, requester)
        : new Reply.HeldByOther(held.holder(), held.token());
  }

  /**
   * Returns the reason for rejecting a superseded acquire. A holder has at most one queue entry: a
   * later acquire replaces it, and a retry keeps it.
   */
  private Optional<String> conflictOf(Command.Acquire command, Holder requester) {
    Optional<HeldLease> found = transaction.lease(command.name());
    if (found.isEmpty()) {
      return Optional.empty();
    }
    HeldLease lease = found.get();
    if (isAnothersAcquisition(lease, command.acquisitionId(), requester)) {
      return Optional.of("the acquisition id is that of another owner");
    }
    Optional<Waiter> place = lease.placeOf(requester);
    if (place.isPresent()) {
      long waitsBy = place.get().acquisitionId();
      if (waitsBy > command.acquisitionId()) {
        return Optional.of("a later acquire of the same holder waits");
      }
      if (waitsBy < command.acquisitionId() || !command.queued()) {
        dequeue(place.get(), lease);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether another owner in the session uses this acquisition id for the lease. The two would
   * share a claim, which either could end for both.
   */
  private static boolean isAnothersAcquisition(
      HeldLease lease, long acquisitionId, Holder requester) {
    boolean isAnothersHold =
        lease.isOf(requester.session())
            && lease.acquisitionId() == acquisitionId
            && !lease.holder().equals(requester);
    return isAnothersHold
        || lease
            .placeOf(requester.session(), acquisitionId)
            .filter(place -> !place.holder().equals(requester))
            .isPresent();
  }

  private void dequeue(Waiter place, HeldLease lease) {
    grants.withdraw(place, lease.name());
    transaction.put(lease.without(place));
  }

  /** Ends the current grant if it is superseded, abandoned, expired or being reclaimed. */
  private void endReplaceableGrant(Command.Acquire command, Waiter requester, Session session) {
    Optional<HeldLease> found = transaction.lease(command.name());
    if (found.isEmpty()) {
      return;
    }
    HeldLease lease = found.get();
    if (lease.holder().equals(requester.holder())) {
      if (lease.acquisitionId() < requester.acquisitionId()) {
        // End the holder's old grant: a client that still considered it valid would have sent
        // Confirm. A new grant needs a new token (correctness.md, P6).
        grants.end(lease, released(lease), false);
      }
    } else if (grants.isAbandoned(lease)) {
      grants.end(lease, released(lease), false);
    } else if (grants.isDue(lease)) {
      boolean isWaitedFor = lease.queue().stream().anyMatch(grants::isLiving);
      grants.end(lease, isWaitedFor ? expired(lease) : takenOver(lease, requester), false);
    } else if (command.reclaim()
        && lease.holder().node().startsWith(command.reclaimFrom())
        && isReclaimable(lease, requester, session)) {
      grants.takeOver(lease, requester);
    }
  }

  private boolean isReclaimable(HeldLease lease, Waiter requester, Session session) {
    return lease.holder().owner().equals(requester.holder().owner())
        && grants.sessionOfClaim(lease.holder().session()).ordinal() < session.ordinal();
  }

  private static Reply ownHold(HeldLease held, Waiter requester) {
    if (held.acquisitionId() != requester.acquisitionId()) {
      return new Reply.Refused("a later acquire of the same holder has been granted");
    }
    return held.isRevoked()
        ? new Reply.Refused("the hold has been revoked")
        : new Reply.Granted(held.token());
  }

  private Reply queue(HeldLease lease, Waiter requester) {
    if (lease.placeOf(requester.holder()).isPresent()) {
      return new Reply.Queued();
    }
    if (lease.queue().size() >= limits.waitersPerLease()) {
      return new Reply.Refused(
          "the lease has its limit of " + limits.waitersPerLease() + " waiters");
    }
    List<Waiter> queue = new ArrayList<>(lease.queue());
    queue.add(requester);
    transaction.put(lease.withQueue(queue));
    transaction.putClaim(requester.claimOn(lease.name()));
    return new Reply.Queued();
  }

  Reply confirm(Command.Confirm command, SessionId session) {
    return transaction
        .lease(command.name())
        .filter(lease -> lease.isValidFor(session, command.token()))
        .<Reply>map(_ -> new Reply.Confirmed())
        .orElseGet(Reply.NotHeld::new);
  }

  Reply release(Command.Release command, SessionId session) {
    return transaction
        .lease(command.name())
        .filter(lease -> lease.token() == command.token() && lease.isOf(session))
        .map(this::release)
        .orElseGet(Reply.NotHeld::new);
  }

  Reply leave(Command.Leave command, SessionId session) {
    Optional<HeldLease> found = transaction.lease(command.name());
    if (found.isEmpty()) {
      return new Reply.NotHeld();
    }
    HeldLease lease = found.get();
    if (lease.isOf(session) && lease.acquisitionId() == command.acquisitionId()) {
      return release(lease);
    }
    Optional<Waiter> place = lease.placeOf(session, command.acquisitionId());
    if (place.isEmpty()) {
      return new Reply.NotHeld();
    }
    dequeue(place.get(), lease);
    return new Reply.Left();
  }

  private Reply release(HeldLease lease) {
    grants.end(lease, released(lease), true);
    return new Reply.Released(lease.token());
  }

  Reply reconcile(SessionId session) {
    return ClaimPage.resolve(transaction.claims(session), transaction::lease);
  }

  Reply revoke(Command.Revoke command) {
    if (command.reason().length() > Limits.REASON_CHARS_MAX) {
      return new Reply.Refused("a reason has at most " + Limits.REASON_CHARS_MAX + " characters");
    }
    Optional<HeldLease> found =
        transaction.lease(command.name()).filter(lease -> lease.token() == command.token());
    if (found.isEmpty()) {
      return new Reply.NotHeld();
    }
    HeldLease lease = found.get();
    Event.Revoked event =
        new Event.Revoked(
            lease.name(), lease.holder(), lease.token(), command.reason(), command.unsafe());
    if (command.unsafe()) {
      grants.end(lease, event, false);
    } else if (!lease.isRevoked()) {
      grants.revoke(lease, event);
    }
    return new Reply.Revoked();
  }

  void expire(Command.Expire command) {
    Optional<HeldLease> found = transaction.lease(command.name());
    if (found.isEmpty()) {
      return;
    }
    HeldLease lease = found.get();
    if (lease.isOf(command.session()) && lease.acquisitionId() == command.acquisitionId()) {
      if (grants.isAbandoned(lease)) {
        grants.end(lease, released(lease), false);
        return;
      }
      if (grants.isDue(lease)) {
        grants.end(lease, expired(lease), false);
      }
      return;
    }
    lease
        .placeOf(command.session(), command.acquisitionId())
        .filter(place -> !grants.isLiving(place))
        .ifPresent(place -> {
          transaction.put(lease.without(place));
          grants.skip(place, lease.name());
        });
  }

  void expireSession(SessionId id) {
    transaction
        .session(id)
        .filter(session -> !session.outlives(session.ttlNanos(), transaction.leaseTimeNanos()))
        .filter(_ -> transaction.claims(id).isEmpty())
        .ifPresent(this::endSession);
  }

  Reply closeSession(SessionId id) {
    if (closedClaims >= limits.commandsPerBatch()) {
      transaction.session(id).map(Session::closed).ifPresent(transaction::put);
      return new Reply.SessionClosed();
    }
    List<Claim> claims = transaction.claims(id);
    closedClaims += claims.size();
    // Leave the queues first, so that no lease is handed over to the closing session.
    for (Claim claim : claims) {
      transaction
          .lease(claim.name())
          .flatMap(lease -> lease.placeOf(id, claim.acquisitionId()))
          .ifPresent(place -> dequeue(place, transaction.lease(claim.name()).orElseThrow()));
    }
    for (Claim claim : claims) {
      transaction
          .lease(claim.name())
          .filter(lease -> lease.claim().equals(claim))
          .ifPresent(this::release);
    }
    transaction.session(id).ifPresent(this::endSession);
    return new Reply.SessionClosed();
  }

  private void endSession(Session session) {
    transaction.removeSession(session.id());
    transaction.state(transaction.state().withSessionEnded());
    transaction.add(new Event.SessionEnded(new Holder(session.id(), session.node(), "")));
  }

  private static Event released(HeldLease lease) {
    return new Event.Released(lease.name(), lease.holder(), lease.token());
  }

  private static Event expired(HeldLease lease) {
    return new Event.Expired(lease.name(), lease.holder(), lease.token());
  }

  private static Event takenOver(HeldLease lease, Waiter requester) {
    return new Event.TakenOver(lease.name(), lease.holder(), lease.token(), requester.holder());
  }

  private static Optional<String> faultIn(Command.Acquire command) {
    return LeaseLimits.faultInName(command.name())
        .map(fault -> "name " + fault)
        .or(() -> LeaseLimits.faultInOwner(command.owner()).map(fault -> "owner " + fault))
        .or(() -> LeaseLimits.faultInValue(command.value()).map(fault -> "value " + fault))
        .or(() ->
            LeaseLimits.faultInTtl(Duration.ofNanos(command.ttlNanos()))
                .map(fault -> "ttl " + fault));
  }
}
