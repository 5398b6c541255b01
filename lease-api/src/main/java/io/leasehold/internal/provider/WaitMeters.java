package io.leasehold.internal.provider;

import io.leasehold.Lease;
import java.util.concurrent.CompletionStage;

/**
 * Implemented by the handles of a provider with meters. A recipe's caller may wait by holding a
 * lease, which the provider could otherwise not tell from a holder's. Thread-safe.
 */
public interface WaitMeters {

  /** Returns the meters of a handle; they do nothing if its provider has none. */
  static WaitMeters of(Lease lease) {
    return lease instanceof WaitMeters meters ? meters : new WaitMeters() {};
  }

  /** Leaves this lease's calls, grants and losses out of the meters. Call it before acquiring. */
  default void exclude() {}

  /**
   * Measures a wait like a queued acquire. Until it ends, this lease counts as neither held nor
   * lost.
   *
   * @param awaited the name under which the wait is recorded
   * @param served completes with false if the caller gives up
   */
  default void countAsWaiter(String awaited, CompletionStage<Boolean> served) {}
}
