package io.leasehold.internal.provider;

/** The loss messages that all backends share. */
public final class LossMessages {

  /** For a lease that a close does not try to release. */
  public static final String LEFT_TO_EXPIRE =
      "The provider was closed while the lease was in use, so it is left to expire; for an immediate hand-over, release it before closing, or call releaseOnClose() on a plain Lease";

  private LossMessages() {}
}
