package io.leasehold.singleton;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.ThreadContext;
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
    SingletonStateMachine.Work task,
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

  SingletonStateMachine create(TaskCounts counts, JobStatus status, ShutdownGrace grace) {
    if (!grace.length().isZero() && grace.appliesToBlockingStop()) {
      // A closing provider waits for the longest TTL of its handles. Unlike a new method, this
      // unused handle passes through any decorator.
      Duration wait = settings.ttl().plus(grace.length());
      var _ = provider.lease(settings.withTtl(Collections.min(List.of(wait, LeaseLimits.TTL_MAX))));
    }
    Lease lease = provider.lease(settings);
    TimerUse use = timers.get();
    Timer timer = use.timer();
    Runnable closeTimer = use.close();
    JobPlan plan = job;
    if (plan == null) {
      return new SingletonStateMachine(
          provider, lease, task, grace, listener, timer, retryDelay, counts, closeTimer);
    }
    Timer.Cancellable following =
        plan.schedule().follow(timer, plan.clock(), settings.renewalInterval());
    // On the timer, because the clock is application code, and a calendar is first advanced there.
    Timer.Cancellable announcement =
        timer.schedule(
            Duration.ZERO,
            () -> {
              Instant now = plan.clock().instant();
              status.started(now);
              plan.schedule().nextAfter(now).ifPresent(plan.log()::scheduled);
            });
    InterruptedTick interrupted = new InterruptedTick(plan, status, timer);
    TickLoop.Parts parts =
        new TickLoop.Parts(plan, task, lease.settings(), timer, counts, status, interrupted);
    return new SingletonStateMachine(
        provider,
        lease,
        grant -> parts.newLoop(grant).start(),
        grace,
        listener,
        timer,
        retryDelay,
        new TaskCounts(), // The statistics count the ticks instead of the grants.
        () -> {
          announcement.cancel();
          following.cancel();
          interrupted.close();
          closeTimer.run();
        });
  }
}
