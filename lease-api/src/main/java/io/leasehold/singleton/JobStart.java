package io.leasehold.singleton;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.time.Timer;
import java.time.Instant;

/** The surroundings of one start of a job. */
record JobStart(
    LeaseProvider provider, LeaseSettings settings, JobPlan plan, Timer timer, JobStatus status) {

  Instant now() {
    return plan.clock().instant();
  }

  double jitter() {
    return plan.random().nextDouble();
  }
}
