package io.leasehold.store.member.peers;

/** A request to another member got no reply. */
public final class LinkException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final boolean neverSent;

  LinkException(String message, boolean neverSent, Throwable cause) {
    super(message, cause);
    this.neverSent = neverSent;
  }

  /** Whether the request certainly has not left this node. */
  public boolean neverSent() {
    return neverSent;
  }
}
