package io.leasehold.internal.claims;

/** An acquire or a release. The operations of one {@link LeaseState} run sequentially. */
interface Operation {

  /** Starts the operation, which calls {@link LeaseState#ended} when it finishes. */
  void begin();

  /** Returns true for a user's operation and false for internal cleanup. */
  boolean isAwaited();

  /** Called when the provider closes. */
  void close();
}
