package io.leasehold.store.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Selects the claims and sessions for the leader to expire. Each is checked again on apply, because
 * it may have been renewed, released or granted again meanwhile.
 */
public final class Expiry {

  private Expiry() {}

  /**
   * Returns the expiry commands that are due. Sessions share the limit, so that a large one does
   * not delay the others.
   *
   * @param leaseTimeNanos the leader's reading of lease time, at least the table's
   * @param limit the maximum number of commands
   */
  public static List<Command> due(ExpiryView view, long leaseTimeNanos, int limit) {
    List<Command> due = new ArrayList<>();
    for (ExpiryView.Revoked revoked : view.revoked()) {
      if (due.size() < limit && leaseTimeNanos >= revoked.expiryNanos()) {
        due.add(expire(revoked.claim()));
      }
    }
    List<Session> sessions =
        view.sessions().stream()
            .filter(session -> !dueOf(session, view, leaseTimeNanos, 1).isEmpty())
            .limit(Math.max(0, limit - due.size()))
            .toList();
    int sessionsLeft = sessions.size();
    for (Session session : sessions) {
      int share = 1 + (limit - due.size() - 1) / sessionsLeft--;
      due.addAll(dueOf(session, view, leaseTimeNanos, share));
    }
    return due;
  }

  private static List<Command> dueOf(
      Session session, ExpiryView view, long leaseTimeNanos, int limit) {
    // A session ends only after its last claim.
    if (!session.outlives(session.ttlNanos(), leaseTimeNanos)
        && view.claimsUpTo(session.id(), Long.MAX_VALUE, 1).isEmpty()) {
      return List.of(new Command.ExpireSession(session.id()));
    }
    long silentNanos = leaseTimeNanos - session.renewedNanos();
    return view.claimsUpTo(session.id(), silentNanos, limit).stream().map(Expiry::expire).toList();
  }

  private static Command expire(Claim claim) {
    return new Command.Expire(claim.name(), claim.session(), claim.acquisitionId());
  }
}
