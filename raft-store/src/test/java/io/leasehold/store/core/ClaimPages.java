package io.leasehold.store.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Pages of claims for the tables of tests. */
public final class ClaimPages {

  private ClaimPages() {}

  /** Selects a page from all leases of a table that has no index of claims. */
  public static ClaimPage select(
      List<HeldLease> leases, SessionId session, Optional<Claim> after, int limit) {
    Map<String, HeldLease> byName = new HashMap<>();
    List<Claim> claims = new ArrayList<>();
    for (HeldLease lease : leases) {
      byName.put(lease.name(), lease);
      claims.add(lease.claim());
      lease.queue().forEach(waiter -> claims.add(waiter.claimOn(lease.name())));
    }
    claims.removeIf(claim -> !claim.session().equals(session));
    after.ifPresent(cursor -> claims.removeIf(claim -> claim.compareTo(cursor) <= 0));
    return ClaimPage.of(
        claims.stream().sorted().limit(limit).toList(),
        limit,
        name -> Optional.ofNullable(byName.get(name)));
  }
}
