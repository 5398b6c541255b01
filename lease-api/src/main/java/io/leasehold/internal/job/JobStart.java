package io.leasehold.internal.job;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.time.Timer;
import java.time.Instant;

/** The surroundings of one start of a job. */
public record JobStart(
    LeaseProvider provider, LeaseSettings settings, JobPlan plan, Timer timer, JobStatus status) {

  public Instant now() {
    return plan.clock().instant();
  }

  public double jitter() {
    return plan.random().nextDouble();
  }
}
