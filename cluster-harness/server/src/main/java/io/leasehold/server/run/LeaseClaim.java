package io.leasehold.server.run;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.lease.ManualRelease;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A claim to one exclusive lease. */
final class LeaseClaim implements Claim {

  private final Lease lease;
  private final LeaseInspector inspector;

  LeaseClaim(LeaseProvider leases, LeaseSettings settings) {
    this.lease = leases.lease(settings);
    this.inspector = leases.inspector();
    ManualRelease.enable(lease);
  }

  @Override
  public String subject() {
    return "lease " + Quoted.text(lease.settings().name());
  }

  @Override
  public CompletionStage<Optional<Grant>> acquire(Duration maxWait) {
    return lease
        .acquire(maxWait)
        .thenApply(granted -> granted ? Optional.of(new Grant(lease, Map.of())) : Optional.empty());
  }

  @Override
  public CompletionStage<String> describeConflict() {
    return inspector
        .find(lease.settings().name())
        .thenApply(found ->
            found
                .map(held -> "is held by another owner, " + Claim.holderOf(held))
                .orElse("was held by another owner until just now"));
  }
}
