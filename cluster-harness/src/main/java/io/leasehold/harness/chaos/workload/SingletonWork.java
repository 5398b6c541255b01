package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.Singleton.State;
import io.leasehold.singleton.SingletonTask;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * This node's singleton candidate, which steps down at random times. Confined to the workload's
 * timer.
 */
final class SingletonWork {

  /** Short, to produce many task runs. */
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  private final Supplier<Singleton> candidacy;
  private final Timer timer;
  private final Mix mix;
  private volatile @Nullable Singleton singleton;
  private boolean stopped;

  SingletonWork(
      LeaseProvider leases,
      LeaseSettings settings,
      SingletonTask task,
      RandomGenerator random,
      Timer timer,
      Mix mix) {
    this.timer = timer;
    this.mix = mix;
    this.candidacy =
        () ->
            Singleton.builder(leases, settings)
                .retryInterval(RETRY_INTERVAL)
                .timer(timer)
                .random(random)
                .start(task);
  }

  /** Starts competing for the singleton's lease, unless it has been stopped. */
  void start() {
    if (!stopped) {
      Singleton started = candidacy.get();
      singleton = started;
      stepDownLater(started);
    }
  }

  /** Whether this node considers the task running locally. Thread-safe. */
  boolean isRunning() {
    Singleton started = singleton;
    return started != null && started.state() == State.RUNNING;
  }

  /** Stops the task and releases the lease. */
  void stop() {
    stopped = true;
    Singleton started = singleton;
    if (started != null) {
      var _ = started.shutdown();
    }
  }

  private void stepDownLater(Singleton started) {
    var _ = timer.schedule(mix.untilStepDown(), () -> stepDown(started));
  }

  private void stepDown(Singleton started) {
    if (!stopped) {
      var _ = started.stepDown(mix.cooldown());
      stepDownLater(started);
    }
  }
}
