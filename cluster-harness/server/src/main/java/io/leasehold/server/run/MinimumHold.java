package io.leasehold.server.run;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The time after a grant during which its lease must not be released. It only delays the release of
 * an ordinary, renewed lease, so a command that outlasts it is guarded like any other.
 */
final class MinimumHold {

  private final long grantedNanos = System.nanoTime();
  private final Duration duration;
  private CompletableFuture<Void> end = CompletableFuture.completedFuture(null);

  /** Call it once the grant has arrived. The hold has no effect until {@link #enforce}. */
  MinimumHold(Duration duration) {
    this.duration = duration;
  }

  /**
   * Returns the TTL with which the store keeps the lease for the duration, even if this process is
   * killed or partitioned.
   */
  static Duration ttlFor(Duration duration, Duration requestedTtl) {
    return duration.compareTo(requestedTtl) > 0 ? duration : requestedTtl;
  }

  /**
   * Call it once the command has started. A revocation ends the hold early. Other losses do not,
   * because the store may still have the grant.
   */
  void enforce(CompletableFuture<LeaseLost> loss) {
    long leftNanos = duration.toNanos() - (System.nanoTime() - grantedNanos);
    if (leftNanos > 0) {
      end = new CompletableFuture<Void>().completeOnTimeout(null, leftNanos, TimeUnit.NANOSECONDS);
      var _ =
          loss.thenAccept(lost -> {
            if (lost.reason() == LeaseLost.Reason.REVOKED) {
              end.complete(null);
            }
          });
    }
  }

  /** Completes when the lease may be released. */
  CompletableFuture<Void> end() {
    return end;
  }

  /** Releases the lease if the hold has ended, and otherwise leaves it to expire. */
  void giveUp(Lease lease) {
    if (end.isDone()) {
      var _ = lease.release();
    }
  }
}
