package io.leasehold.store.protocol;

/** Identifies this build's release. The Maven version is the same in all releases. */
public final class Release {

  public static final int NUMBER = 17;

  /** The remedy for a member or client that is too old to run beside this release. */
  public static final String COLD_UPGRADE =
      "stop all members and clients, and upgrade them together (docs/upgrading.md)";

  private Release() {}
}
