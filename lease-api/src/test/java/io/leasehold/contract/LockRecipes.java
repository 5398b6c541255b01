package io.leasehold.contract;

import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseException;
import io.leasehold.LeaseStatus;
import io.leasehold.contract.ContractCluster.Capability;
import io.leasehold.lock.HeldLease;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Starts the lock recipes on a {@link Scene}, with its lease name as their prefix. Their waits time
 * out only through {@link #endWaits()}, so the backend's speed does not matter.
 */
final class LockRecipes {

  static final Duration WAIT = Duration.ofMinutes(1);

  private final Scene scene;
  private final VirtualTime deadlines = new VirtualTime();
  private final SplittableRandom random = new SplittableRandom(1);

  LockRecipes(Scene scene) {
    this.scene = scene;
  }

  LeaseSemaphore semaphore(String node, int permits) {
    scene.require(Capability.INSPECTOR);
    return LeaseSemaphore.of(
        scene.cluster().node(node), scene.settings("a"), permits, deadlines, random.split());
  }

  ReadWriteLease readWrite(String node) {
    scene.require(Capability.INSPECTOR);
    return ReadWriteLease.of(
        scene.cluster().node(node), scene.settings("a"), deadlines, random.split());
  }

  CompletableFuture<Permit> permit(String node, int permits) {
    return semaphore(node, permits).acquireAsync(WAIT).toCompletableFuture();
  }

  CompletableFuture<LeaseScope> read(String node) {
    return readWrite(node).acquireReadAsync(WAIT).toCompletableFuture();
  }

  CompletableFuture<LeaseScope> write(String node) {
    return readWrite(node).acquireWriteAsync(WAIT).toCompletableFuture();
  }

  CompletableFuture<LeaseScope> all(String node, Duration maxWait, String... suffixes) {
    List<String> names = Stream.of(suffixes).map(suffix -> scene.name() + "/" + suffix).toList();
    return LeaseScope.acquireAllAsync(
            scene.cluster().node(node), names, scene.ttl(), maxWait, deadlines, random.split())
        .toCompletableFuture();
  }

  /** Waits for a grant, and starts over if the store is unavailable, as during an election. */
  <T> T retried(Supplier<CompletableFuture<T>> acquire) {
    for (int attempt = 1; ; attempt++) {
      try {
        return scene.await("the grant", acquire.get());
      } catch (CompletionException failed) {
        if (attempt == 5 || !(failed.getCause() instanceof LeaseException)) {
          throw failed;
        }
      }
    }
  }

  void endWaits() {
    deadlines.advance(WAIT);
  }

  void release(HeldLease held) {
    scene.await("the release", held.release());
  }

  /** Returns the leases whose names start with the scene's name and a suffix. */
  List<LeaseStatus> stored(String suffix) {
    return scene.await(
        "the listing", scene.inspector(N3).listPrefix(scene.name() + suffix, "", 100));
  }

  /** Waits until the {@link #stored} leases have the given number of waiters in total. */
  void awaitWaiters(String suffix, int count) {
    scene.until(
        count + " waiters for " + suffix,
        () -> stored(suffix).stream().mapToInt(LeaseStatus::waiters).sum() == count);
  }

  /** Waits until the given number of tickets start with the scene's name and a suffix. */
  void awaitTickets(String suffix, int count) {
    scene.until(
        count + " tickets for " + suffix,
        () ->
            stored(suffix).stream().filter(lease -> !lease.name().endsWith("-")).count() == count);
  }

  /** Revokes a lease and waits until its holder has released it. */
  void revoke(String suffix) {
    LeaseStatus held = stored(suffix).getFirst();
    var revoked = scene.inspector(N3).revoke(held.name(), held.fencingToken(), "contract test");
    assertThat(scene.await("the revocation", revoked)).isTrue();
    scene.until("the revoked lease is free", () -> stored(suffix).isEmpty());
  }

  void assertWaiting(CompletableFuture<?>... calls) {
    scene.settle();
    assertThat(calls).noneMatch(CompletableFuture::isDone);
  }

  void assertTimesOut(CompletionStage<?> call) {
    assertThat(scene.awaitFailure("the acquire", call)).isInstanceOf(TimeoutException.class);
  }
}
