package io.leasehold.partition;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The application on whichever version of the recipes its class loader provides. */
final class LinkedApplication implements Application {

  @Override
  public Runnable start(
      LeaseProvider leases,
      LeaseSettings settings,
      int count,
      Timer timer,
      SplittableRandom random,
      Consumer<Task> onStart) {
    Partitions partitions =
        Partitions.builder(leases, settings, count)
            .timer(timer)
            .random(random.split())
            .startAsync(context -> run(context.partition(), context, timer, onStart));
    Singleton singleton =
        Singleton.builder(leases, settings.withName("poller"))
            .timer(timer)
            .random(random.split())
            .startAsync(context -> run(SINGLETON, context, timer, onStart));
    return () -> {
      var unusedWorker = partitions.shutdown();
      var unusedSingleton = singleton.shutdown();
    };
  }

  private static CompletionStage<?> run(
      int work, SingletonContext context, Timer timer, Consumer<Task> onStart) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    context.onCancel(() -> timer.schedule(Duration.ofMillis(100), () -> ended.complete(null)));
    onStart.accept(new Task(work, context.fencingToken(), context::isHeld, ended));
    return ended;
  }

  @Override
  public ClassLoader recipes() {
    return Worker.class.getClassLoader();
  }
}
