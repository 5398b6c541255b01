package io.leasehold.store.disk;

/** Advice shared by several error messages. */
public final class Remedies {

  /**
   * Only for Raft state known to be lost or corrupt: the member must rejoin with a new identity.
   */
  public static final String LOST_STATE =
      "reattach the intact data directory, never an older copy; if it is lost, empty the data directory, start this node and add it again (docs/operations.md, A lost disk)";

  private Remedies() {}
}
