package io.leasehold.raft.internal.remote;

/**
 * Why a stream has ended or could not be opened. No decision depends on its text.
 *
 * @param reason the cause and the remedy, for logs and error messages
 * @param member the member that is full, if it has named itself; otherwise empty
 */
public record StreamFailure(Kind kind, String reason, String member) {

  public static final StreamFailure TIMEOUT =
      new StreamFailure(
          Kind.TIMEOUT,
          "timed out without a response; check that the member and this client are not paused or overloaded, that no firewall drops the traffic, and that this is a member's client port",
          "");

  public static final StreamFailure BUSY =
      new StreamFailure(
          Kind.BUSY,
          "the member is busy with other clients' TLS handshakes; try again shortly, and if this persists, start fewer clients at once or give the members more CPU",
          "");

  public enum Kind {
    TIMEOUT,
    /** The member is running, but rejected the connection before the TLS handshake. */
    BUSY,
    /** The member has no room for this client or its standby. */
    FULL,
    OTHER
  }

  public static StreamFailure other(String reason) {
    return new StreamFailure(Kind.OTHER, reason, "");
  }
}
