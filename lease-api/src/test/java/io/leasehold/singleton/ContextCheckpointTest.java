package io.leasehold.singleton;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Checkpoint;
import io.leasehold.LeaseNotHeldException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.time.VirtualTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The checkpoint that the context of a singleton or a partition offers. */
final class ContextCheckpointTest {

  enum Recipe {
    SINGLETON,
    PARTITION
  }

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final List<Run> runs = new ArrayList<>();

  private record Run(SingletonContext context, CompletableFuture<Void> end) {}

  private static LeaseSettings settings(String owner) {
    return LeaseSettings.of("feed", owner, ofSeconds(10));
  }

  private CompletionStage<Void> run(SingletonContext context) {
    runs.add(new Run(context, new CompletableFuture<>()));
    return runs.getLast().end();
  }

  /** Starts a recipe, and returns its shutdown. */
  private Supplier<CompletionStage<?>> start(Recipe recipe, String node) {
    LeaseProvider leases = cluster.node(node);
    Supplier<CompletionStage<?>> shutdown =
        switch (recipe) {
          case SINGLETON ->
              Singleton.builder(leases, settings(node))
                      .timer(cluster.timer(node))
                      .startAsync(this::run)
                  ::shutdown;
          case PARTITION ->
              Partitions.builder(leases, settings(node), 1)
                      .timer(cluster.timer(node))
                      .startAsync(this::run)
                  ::shutdown;
        };
    time.advance(ofMinutes(1));
    return shutdown;
  }

  private void assertSecondRunReads(String text) {
    assertThat(runs).hasSize(2);
    SavedCheckpoint saved = runs.getLast().context().checkpoint().read().orElseThrow();
    assertThat(saved.text()).isEqualTo(text);
    assertThat(saved.fencingToken()).isEqualTo(runs.getFirst().context().fencingToken());
  }

  @ParameterizedTest
  @EnumSource
  void successorContinuesAndAPausedHolderCannotSave(Recipe recipe) {
    start(recipe, "a");
    start(recipe, "b");
    Checkpoint paused = runs.getFirst().context().checkpoint();
    paused.save("7");

    cluster.pause("a");
    time.advance(ofMinutes(1));
    cluster.resume("a");

    assertThatThrownBy(() -> paused.save("8")).isInstanceOf(LeaseNotHeldException.class);
    assertSecondRunReads("7");
  }

  @ParameterizedTest
  @EnumSource
  void staleContextCannotSaveAfterItsHandleIsAcquiredAgain(Recipe recipe) {
    start(recipe, "a");
    Run stale = runs.getFirst();
    stale.context().checkpoint().save("7");

    stale.end().complete(null);
    time.advance(ofMinutes(1));

    assertThat(runs.getLast().context().isHeld()).isTrue();
    assertThatThrownBy(() -> stale.context().checkpoint().save("8"))
        .isInstanceOf(LeaseNotHeldException.class);
    assertSecondRunReads("7");
  }

  @ParameterizedTest
  @EnumSource
  void stoppingTaskSavesItsLastPosition(Recipe recipe) {
    var shutdown = start(recipe, "a");
    start(recipe, "b");
    Run stopping = runs.getFirst();

    CompletionStage<?> stopped = shutdown.get();
    time.advance(ofSeconds(15)); // longer than the TTL, and within the grace
    assertThat(stopping.context().isCancelled()).isTrue();
    stopping.context().checkpoint().save("last");
    stopping.end().complete(null);
    time.advance(ofMinutes(1));

    assertThat(stopped).isCompleted();
    assertSecondRunReads("last");
  }

  @Test
  void interruptedTaskSavesItsLastPositionAndStaysInterrupted() {
    try (LeaseProvider leases = InMemoryLeases.create()) {
      CompletableFuture<Void> started = new CompletableFuture<>();
      CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
      Singleton singleton =
          Singleton.builder(leases, settings("a").withTtl(ofMinutes(5)))
              .start(context -> {
                started.complete(null);
                context.sleep(ChronoUnit.FOREVER.getDuration());
                Thread.currentThread().interrupt();
                context.checkpoint().save("last");
                interrupted.complete(Thread.interrupted());
              });
      assertThat(started).succeedsWithin(ofMinutes(1));

      singleton.close();

      assertThat(interrupted).isCompletedWithValue(true);
      var stored = leases.inspector().findCheckpoint("feed").toCompletableFuture().join();
      assertThat(stored.map(SavedCheckpoint::text)).contains("last");
    }
  }
}
