package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for periodic singletons. */
public interface ScheduleRules {

  Scene scene();

  @Test
  @DisplayName("R121 A tick starts at most once")
  default void tickStartsAtMostOnce() {
    Scene scene = scene();
    assumeTrue(
        scene.cluster().node(N1).timedLease(scene.name(), "a").isPresent(),
        "this subject has no timed leases");
    AtomicReference<Instant> clock = new AtomicReference<>(Instant.EPOCH);
    List<String> starts = new CopyOnWriteArrayList<>();
    Singleton first = everyMinute(N1, clock, starts);
    scene.until("the first tick", () -> !starts.isEmpty());
    Singleton second = everyMinute(N2, clock, starts);
    scene.await("the shutdown", first.shutdown());
    scene.until("the hand-over", () -> second.fencingToken().isPresent());
    scene.always(scene.ttls(0.5), "one start", () -> starts.size() == 1);

    clock.set(Instant.ofEpochSecond(61));
    scene.until("the next tick", () -> starts.size() > 1);
    scene.await("the shutdown", second.shutdown());

    assertThat(starts).containsExactly(N1 + " at 0", N2 + " at 60");
  }

  @Test
  @DisplayName("R124 With atLeastOnce, a tick runs until it is done or abandoned")
  default void tickRunsUntilItIsDone() {
    Scene scene = scene();
    assumeTrue(
        scene.cluster().node(N1).timedLease(scene.name(), "a").isPresent(),
        "this subject has no timed leases");
    AtomicReference<Instant> clock = new AtomicReference<>(Instant.EPOCH);
    List<String> starts = new CopyOnWriteArrayList<>();
    Singleton cutShort =
        builder(N1, clock)
            .atLeastOnce()
            .shutdownGrace(Duration.ZERO)
            .startAsync(context -> {
              starts.add(N1 + " at " + context.tickTime().getEpochSecond());
              CompletableFuture<Void> cancelled = new CompletableFuture<>();
              context.onCancel(() -> cancelled.complete(null));
              return cancelled;
            });
    scene.until("the first attempt", () -> !starts.isEmpty());
    Singleton second = start(builder(N2, clock).atLeastOnce(), N2, starts);
    scene.await("the shutdown", cutShort.shutdown());
    scene.until("the second attempt", () -> starts.size() > 1);
    scene.await("the shutdown", second.shutdown());

    Singleton third = start(builder(N1, clock).atLeastOnce(), N1, starts);
    scene.until("the hand-over", () -> third.fencingToken().isPresent());
    scene.always(scene.ttls(0.5), "two attempts", () -> starts.size() == 2);
    scene.await("the shutdown", third.shutdown());

    assertThat(starts).containsExactly(N1 + " at 0", N2 + " at 0");
  }

  private Singleton everyMinute(String node, AtomicReference<Instant> clock, List<String> starts) {
    return start(builder(node, clock), node, starts);
  }

  private Singleton.Builder builder(String node, AtomicReference<Instant> clock) {
    return Singleton.builder(scene().cluster().node(node), scene().settings(node))
        .timer(scene().timer())
        .clock(clock::get)
        .every(Duration.ofMinutes(1));
  }

  private static Singleton start(Singleton.Builder job, String node, List<String> starts) {
    return job.startAsync(context -> {
      starts.add(node + " at " + context.tickTime().getEpochSecond());
      return CompletableFuture.completedStage(null);
    });
  }
}
