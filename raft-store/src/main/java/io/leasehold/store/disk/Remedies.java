package io.leasehold.store.disk;

/** Advice shared by several error messages. */
public final class Remedies {

  /**
   * Only for Raft state known to be lost or corrupt: the member must rejoin with a new identity.
   */
  public static final String LOST_STATE =
      "bring the folder back as it was, not an older copy; without it, empty the folder, start this node and add it anew (docs/operations.md, A lost disk)";

  private Remedies() {}
}
