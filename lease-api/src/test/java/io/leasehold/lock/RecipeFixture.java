package io.leasehold.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The recipes on an in-memory cluster in virtual time. */
final class RecipeFixture implements AutoCloseable {

  static final Duration TTL = Duration.ofSeconds(10);
  static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  static final Duration STEP = Duration.ofMillis(1);

  final VirtualTime time = new VirtualTime();
  final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final SplittableRandom random = new SplittableRandom(1);

  static LeaseSettings settings(String name) {
    return LeaseSettings.of(name, "pod", TTL);
  }

  /** Returns the result of a stage that must have succeeded. */
  static <T> T granted(CompletionStage<T> stage) {
    assertThat(stage.toCompletableFuture()).isCompleted();
    return stage.toCompletableFuture().join();
  }

  /** Returns the cause of a stage that must have failed. */
  static Throwable failure(CompletionStage<?> stage) {
    assertThat(stage.toCompletableFuture()).isCompletedExceptionally();
    return granted(stage.handle((_, failure) -> Futures.unwrap(failure)));
  }

  LeaseProvider node(String name) {
    return cluster.node(name);
  }

  /** Returns a node whose responses each take one {@link #STEP}. */
  LeaseProvider slowNode(String name) {
    return new SlowProvider(node(name), time, STEP);
  }

  CompletableFuture<Permit> permit(LeaseProvider node, int permits, Duration maxWait) {
    return LeaseSemaphore.of(node, settings("exports"), permits, time, random)
        .acquireAsync(maxWait)
        .toCompletableFuture();
  }

  CompletableFuture<LeaseScope> read(LeaseProvider node, Duration maxWait) {
    return catalog(node).acquireReadAsync(maxWait).toCompletableFuture();
  }

  CompletableFuture<LeaseScope> write(LeaseProvider node, Duration maxWait) {
    return catalog(node).acquireWriteAsync(maxWait).toCompletableFuture();
  }

  private ReadWriteLease catalog(LeaseProvider node) {
    return ReadWriteLease.of(node, settings("catalog"), time, random);
  }

  CompletableFuture<LeaseScope> all(LeaseProvider node, Duration maxWait, String... names) {
    return LeaseScope.acquireAllAsync(node, List.of(names), TTL, maxWait, time, random)
        .toCompletableFuture();
  }

  /** Returns all leases in the store. */
  List<LeaseStatus> stored() {
    return granted(node("operator").inspector().list());
  }

  List<String> storedNames() {
    return stored().stream().map(LeaseStatus::name).toList();
  }

  void revoke(String name) {
    var inspector = node("operator").inspector();
    long token = granted(inspector.find(name)).orElseThrow().fencingToken();
    assertThat(granted(inspector.revoke(name, token, "test"))).isTrue();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
