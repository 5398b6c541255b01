package io.leasehold.store.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One page of a session's claims.
 *
 * @param held the grants and queue positions on this page, without revoked grants
 * @param next the cursor for the next page; empty on the last page
 */
public record ClaimPage(Reply.Held held, Optional<Claim> next) {

  /**
   * Builds a page from consecutive claims.
   *
   * @param limit the requested page size; a shorter page is the last
   * @param leases looks up a lease in the table state that the claims were read from
   */
  public static ClaimPage of(
      List<Claim> claims, int limit, Function<String, Optional<HeldLease>> leases) {
    return new ClaimPage(
        resolve(claims, leases),
        claims.size() < limit ? Optional.empty() : Optional.of(claims.getLast()));
  }

  static Reply.Held resolve(List<Claim> claims, Function<String, Optional<HeldLease>> leases) {
    List<Reply.Hold> holds = new ArrayList<>();
    List<Long> waiting = new ArrayList<>();
    for (Claim claim : claims) {
      HeldLease lease = leases.apply(claim.name()).orElseThrow();
      if (!lease.claim().equals(claim)) {
        waiting.add(claim.acquisitionId());
      } else if (!lease.isRevoked()) {
        holds.add(
            new Reply.Hold(
                lease.name(), lease.holder().owner(), lease.token(), lease.acquisitionId()));
      }
    }
    return new Reply.Held(holds, waiting);
  }
}
