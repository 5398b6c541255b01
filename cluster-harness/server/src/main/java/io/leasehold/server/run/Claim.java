package io.leasehold.server.run;

import io.leasehold.Lease;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.text.Quoted;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The lease or semaphore permit that a command must hold in order to run. */
interface Claim {

  /**
   * A granted claim.
   *
   * @param lease is not released in the background after a loss, because the command may still run
   * @param variables the command's environment variables, in addition to the fencing token
   */
  record Grant(Lease lease, Map<String, String> variables) {}

  /** Returns the phrase that names the lease or permit in messages. */
  String subject();

  /**
   * Makes at least one attempt, however short the wait. May be called again after a failure.
   *
   * @return completes with empty if the lease or permit was unavailable because of other owners
   */
  CompletionStage<Optional<Grant>> acquire(Duration maxWait);

  /**
   * Reads the conflicting holders from the store, and completes with a description to append to
   * {@link #subject}.
   */
  CompletionStage<String> describeConflict();

  static String holderOf(LeaseStatus held) {
    return "%s on %s with token %s"
        .formatted(Quoted.text(held.owner()), Quoted.line(held.node()), held.fencingToken());
  }
}
