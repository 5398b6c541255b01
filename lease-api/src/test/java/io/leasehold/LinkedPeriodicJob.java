package io.leasehold;

import io.leasehold.singleton.Singleton;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Runs the job on the {@link Singleton} that its class loader provides. */
final class LinkedPeriodicJob implements PeriodicJob {

  private static final Duration RUN_TIME = Duration.ofSeconds(3);

  @Override
  public Runnable start(
      LeaseProvider leases,
      LeaseSettings settings,
      Timer timer,
      InstantSource clock,
      RandomGenerator random,
      Consumer<Instant> onTick) {
    Singleton singleton =
        Singleton.builder(leases, settings)
            .timer(timer)
            .clock(clock)
            .random(random)
            .every(PERIOD, OFFSET)
            .startAsync(
                context -> {
                  onTick.accept(context.tickTime());
                  CompletableFuture<Void> ended = new CompletableFuture<>();
                  var unused = timer.schedule(RUN_TIME, () -> ended.complete(null));
                  return ended;
                });
    return () -> {
      var unused = singleton.shutdown();
    };
  }
}
