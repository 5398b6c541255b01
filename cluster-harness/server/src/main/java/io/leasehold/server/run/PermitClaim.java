package io.leasehold.server.run;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.text.Quoted;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import io.leasehold.raft.internal.lease.ManualRelease;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** A claim to one permit of a {@link LeaseSemaphore}. */
final class PermitClaim implements Claim {

  /**
   * Passes the permit's slot number to the command. The name starts with {@code LEASEHOLD_LOCKS_}
   * because the command may itself use Leasehold, which rejects other unknown {@code LEASEHOLD_}
   * variables.
   */
  private static final String SLOT_VARIABLE = "LEASEHOLD_LOCKS_SLOT";

  private final LeaseSemaphore semaphore;
  private final LeaseInspector inspector;
  private final String name;

  PermitClaim(LeaseProvider leases, LeaseSettings settings, int permits) {
    this.semaphore = LeaseSemaphore.of(leases, settings, permits);
    this.inspector = leases.inspector();
    this.name = settings.name();
  }

  @Override
  public String subject() {
    return "a permit of " + Quoted.text(name);
  }

  /** Starts without a wait, since a short one can end before the client has even connected. */
  @Override
  public CompletionStage<Optional<Grant>> acquire(Duration maxWait) {
    long startNanos = System.nanoTime();
    return attempt(Duration.ZERO)
        .thenCompose(grant -> {
          Duration left = maxWait.minusNanos(System.nanoTime() - startNanos);
          return grant.isPresent() || left.isNegative() ? completedFuture(grant) : attempt(left);
        });
  }

  private CompletionStage<Optional<Grant>> attempt(Duration maxWait) {
    return semaphore
        .acquireAsync(maxWait)
        .thenApply(permit -> Optional.of(grantOf(permit)))
        .exceptionallyCompose(failure ->
            Futures.unwrap(failure) instanceof TimeoutException
                ? completedFuture(Optional.empty())
                : failedFuture(failure));
  }

  private static Grant grantOf(Permit permit) {
    ManualRelease.enable(permit.lease());
    return new Grant(permit.lease(), Map.of(SLOT_VARIABLE, Integer.toString(permit.slot())));
  }

  @Override
  public CompletionStage<String> describeConflict() {
    return inspector
        .listPrefix(name + "/permits/", "", LeaseSemaphore.PERMITS_MAX)
        .thenApply(PermitClaim::describe);
  }

  private static String describe(List<LeaseStatus> held) {
    if (held.isEmpty()) {
      return "is not available, because other owners came first";
    }
    String count = held.size() == 1 ? "1 is held, by " : held.size() + " are held, one by ";
    return "is not available: " + count + Claim.holderOf(held.getFirst());
  }
}
