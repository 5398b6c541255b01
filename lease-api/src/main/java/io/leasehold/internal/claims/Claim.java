package io.leasehold.internal.claims;

import io.leasehold.LeaseLost;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * One acquire attempt and the resulting grant, with a unique identity in the store. Methods are
 * called with no lock held and should not block, which would delay other requests; their stages may
 * complete on any thread. Thread-safe.
 */
public interface Claim {

  /**
   * Requests the lease, once per claim. The TTL starts when the store applies the request, so never
   * before this call.
   *
   * @return completes with the fencing token, or empty if another holder definitely has the lease
   *     and this claim does not. Fails with {@link io.leasehold.LeaseUnavailableException} or
   *     {@link RequestRejectedException} if nothing was granted; any other failure means that the
   *     outcome is unknown
   */
  CompletionStage<OptionalLong> ask();

  /** Called when this claim was refused, and a caller has no attempt or waiting time left. */
  default void gaveUp() {}

  /**
   * Renews the lease for another TTL. May be called while an earlier renewal is in flight.
   *
   * @return completes empty if a read made after this call shows that the claim still holds the
   *     lease, and otherwise with the reason for the loss; fails if the outcome is unknown
   */
  CompletionStage<Optional<LeaseLost.Reason>> renew();

  /**
   * Releases this claim's grant, including one that an in-flight request may still obtain. Does not
   * affect other claims. Idempotent.
   *
   * @return completes when this claim has no grant and cannot obtain one; fails if the outcome is
   *     unknown
   */
  CompletionStage<Void> giveBack();
}
