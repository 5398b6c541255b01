package io.leasehold.harness.run;

import io.leasehold.Lease;
import io.leasehold.LeaseStatus;
import io.leasehold.text.Quoted;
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

  /** Returns the subject of messages about this claim. */
  String subject();

  /**
   * Makes at least one attempt, however short the wait. May be called again after a failure.
   *
   * @return completes with empty if other owners were in the way
   */
  CompletionStage<Optional<Grant>> acquire(Duration maxWait);

  /** Asks the store who is in the way, and completes with a phrase that follows the subject. */
  CompletionStage<String> describeConflict();

  static String holderOf(LeaseStatus held) {
    return "%s on %s with token %s"
        .formatted(Quoted.text(held.owner()), Quoted.line(held.node()), held.fencingToken());
  }
}
