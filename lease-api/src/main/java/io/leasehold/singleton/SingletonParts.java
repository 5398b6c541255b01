package io.leasehold.singleton;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.job.GroupKey;
import io.leasehold.internal.job.JobPlan;
import io.leasehold.internal.job.JobStatus;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.internal.time.TimerUse;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What all starts of a singleton share. It has a copy of the builder's values, because the builder
 * may change before a start.
 *
 * @param job null without a schedule
 */
record SingletonParts(
    LeaseProvider provider,
    LeaseSettings settings,
    Task task,
    @Nullable JobPlan job,
    SingletonListener listener,
    Supplier<TimerUse> timers,
    RetryDelay retryDelay,
    ShutdownGrace grace,
    boolean stopsAtExit,
    TaskCounts counts,
    JobStatus status) {

  /** Returns the key of a job that is part of a group. */
  Optional<GroupKey> key() {
    return listener instanceof GroupKey key ? Optional.of(key) : Optional.empty();
  }
}
