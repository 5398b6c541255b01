package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseLost;
import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.SessionListener;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import java.util.Set;

/**
 * Routes session events to the affected leases. An event may arrive twice, from the event stream
 * and in a response. Confined to the strand.
 */
record SessionEventDispatcher(ClientContext client, LeaseRegistry registry)
    implements SessionListener {

  @Override
  public void handedOver(Event.Granted granted, long index) {
    handedOver(
        granted.name(), granted.holder().owner(), granted.token(), granted.acquisitionId(), index);
  }

  private void handedOver(String name, String owner, long token, long acquisitionId, long index) {
    LeaseState state = registry.find(name, owner);
    if (state == null || !state.handedOver(token, acquisitionId, index)) {
      client.releaser().releaseInBackground(name, token);
    }
  }

  @Override
  public void sessionLost(LiveSession lost) {
    for (Grant grant : client.grants().all()) {
      grant
          .holder()
          .lose(
              grant,
              LeaseLost.Reason.SESSION_LOST,
              "This node's session expired; it was not renewed for "
                  + DurationText.of(client.config().sessionTtl()));
    }
    registry.forEach(LeaseState::sessionLost);
  }

  @Override
  public void endedUnless(Set<Long> heldTokens, long index) {
    for (Grant grant : client.grants().all()) {
      if (grant.grantedIndex() <= index && !heldTokens.contains(grant.token())) {
        grant.holder().lose(grant, LeaseLost.Reason.EXPIRED, "The store no longer has this grant");
        client
            .releaser()
            .releaseInBackground(
                grant.holder().name(), grant.token()); // the store may still have it as revoked
      }
    }
  }

  @Override
  public void held(Reply.Held held, long index) {
    held.holds()
        .forEach(grant ->
            handedOver(grant.name(), grant.owner(), grant.token(), grant.acquisitionId(), index));
    Set<Long> waiting = Set.copyOf(held.waiting());
    registry.forEach(state -> state.queuedOnlyIf(waiting, index));
  }

  @Override
  public int queuedAcquires() {
    return client.counters().queued();
  }

  @Override
  public void endOverdue() {
    client.grants().endOverdue();
  }

  @Override
  public void renew(LiveSession renewed, long firstSentNanos) {
    client.grants().renew(renewed, firstSentNanos);
  }

  @Override
  public void rescheduleDeadlines() {
    client.grants().reschedule();
  }

  @Override
  public void storeStopped(String why) {
    registry.forEach(state -> state.storeStopped(why));
  }

  @Override
  public void handedOverEarly(Event.Granted granted, long index) {
    LeaseState state = registry.find(granted.name(), granted.holder().owner());
    if (state != null) {
      var _ = state.handedOver(granted.token(), granted.acquisitionId(), index);
    }
  }

  @Override
  public void ended(Event event) {
    switch (event) {
      case Event.Expired expired ->
          lose(
              expired.name(),
              expired.holder().owner(),
              expired.token(),
              LeaseLost.Reason.EXPIRED,
              "The lease expired because it was not renewed within its TTL");
      case Event.TakenOver takenOver ->
          lose(
              takenOver.name(),
              takenOver.holder().owner(),
              takenOver.token(),
              LeaseLost.Reason.TAKEN_OVER,
              "The lease is now held by '%s' on node %s"
                  .formatted(takenOver.by().owner(), takenOver.by().node()));
      case Event.Revoked revoked -> revoked(revoked);
      case Event.Skipped skipped -> {
        LeaseState state = registry.find(skipped.name(), skipped.holder().owner());
        if (state != null) {
          state.skipped(skipped.acquisitionId());
        }
      }
      case Event.Released released -> {
        // A no-op if this client requested the release, because the grant has already ended.
        lose(
            released.name(),
            released.holder().owner(),
            released.token(),
            LeaseLost.Reason.EXPIRED,
            "The store released the lease without a request from this handle");
      }
      case Event.Granted _, Event.SessionOpened _, Event.SessionEnded _ -> {}
    }
  }

  private void revoked(Event.Revoked event) {
    String owner = event.holder().owner();
    String message = "An operator revoked the lease: " + event.reason();
    if (event.freed()) {
      lose(event.name(), owner, event.token(), LeaseLost.Reason.REVOKED, message);
      return;
    }
    LeaseState state = registry.find(event.name(), owner);
    if (state != null) {
      state.lose(event.token(), LeaseLost.Reason.REVOKED, message);
    }
    client.releaser().releaseInBackground(event.name(), event.token());
  }

  /** Reports a grant that the store no longer has. */
  private void lose(
      String name, String owner, long token, LeaseLost.Reason reason, String message) {
    LeaseState state = registry.find(name, owner);
    if (state != null) {
      state.lose(token, reason, message);
      state.freed(token);
    }
  }
}
