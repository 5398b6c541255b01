package io.leasehold.singleton;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.internal.time.RecipeTimer;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the state machine for each start of a singleton. It has a copy of the builder's values,
 * because the builder may change before a start.
 *
 * @param job null without a schedule
 */
record SingletonAssembly(
    LeaseProvider provider,
    LeaseSettings settings,
    Candidacy.Work task,
    @Nullable JobPlan job,
    SingletonListener listener,
    Supplier<TimerUse> timers,
    RetryDelay retryDelay) {

  /** The timer of one start, and the action that ends its use. */
  record TimerUse(Timer timer, Runnable close) {

    static Supplier<TimerUse> of(Timer timer) {
      return () -> new TimerUse(timer, () -> {});
    }

    static Supplier<TimerUse> inRealTime() {
      ThreadContext context = ThreadContext.capture();
      return () -> {
        RecipeTimer timer = RecipeTimer.open(context);
        return new TimerUse(timer, timer::close);
      };
    }
  }

  Candidacy create(TaskCounts counts, JobStatus status, ShutdownGrace grace) {
    if (!grace.length().isZero() && grace.appliesToBlockingStop()) {
      // A closing provider waits for the longest TTL of its handles. Unlike a new method, this
      // unused handle passes through any decorator.
      Duration wait = settings.ttl().plus(grace.length());
      var _ = provider.lease(settings.withTtl(Collections.min(List.of(wait, LeaseLimits.TTL_MAX))));
    }
    JobPlan plan = job;
    if (plan == null) {
      return create(provider.lease(settings), timers.get(), task, counts, grace);
    }
    Lease lease =
        provider.lease(
            settings.value().isEmpty() ? settings.withValue(JobRecord.LEASE_VALUE) : settings);
    var _ = lease.checkpoint(0); // rejects a wrapper that does not forward it
    Instant now = plan.clock().instant();
    TimerUse use = timers.get();
    ScheduledJob work = new ScheduledJob(this, plan, lease, now, use.timer(), counts, status);
    return create(lease, use, work, plan.host().grantCounts, grace);
  }

  private Candidacy create(
      Lease lease, TimerUse use, Candidacy.Work work, TaskCounts counts, ShutdownGrace grace) {
    return new Candidacy(
        provider, lease, work, grace, listener, use.timer(), retryDelay, counts, use.close());
  }
}
