package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for waiting in a lease's queue. */
public interface QueueRules {

  Scene scene();

  @Test
  @DisplayName("R34 A waiting acquire gets a free lease immediately")
  default void waitingFormTakesAFreeLease() {
    Scene scene = scene();
    Lease lease = scene.lease(N1);

    boolean granted = scene.await("the acquire", lease.acquire(scene.ttl()));

    assertThat(granted).isTrue();
    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  @DisplayName("R35 A release hands the lease to the first waiter, with a greater token")
  default void releaseHandsOver() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    long before = scene.token(holder);
    Lease waiter = scene.lease(N2);
    CompletableFuture<Boolean> result = scene.queued(waiter, 1);

    long start = scene.cluster().time().nanos();
    scene.release(holder);
    boolean granted = scene.await("the hand-over", result);
    Duration handedOverAfter = scene.since(start);

    assertThat(granted).isTrue();
    assertThat(handedOverAfter).as("not by expiry").isLessThan(scene.ttl());
    assertThat(scene.token(waiter)).isGreaterThan(before);
    scene.always(scene.ttls(1.5), "the waiter keeps the lease", waiter::checkAlive);
  }

  @Test
  @DisplayName("R36 Waiters are served in FIFO order")
  default void waitersAreServedInOrder() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    List<Lease> waiters = List.of(scene.lease(N2, "b"), scene.lease(N3, "c"), scene.lease(N2, "d"));
    List<CompletableFuture<Boolean>> results =
        List.of(
            scene.queued(waiters.get(0), 1),
            scene.queued(waiters.get(1), 2),
            scene.queued(waiters.get(2), 3));

    Lease current = holder;
    for (int place = 0; place < waiters.size(); place++) {
      scene.release(current);
      assertThat(scene.await("the next waiter's grant", results.get(place))).isTrue();
      current = waiters.get(place);

      assertThat(current.checkAlive()).isTrue();
      assertThat(results.subList(place + 1, results.size())).noneMatch(CompletableFuture::isDone);
    }
  }

  @Test
  @DisplayName("R37 A wait that times out leaves the queue and returns false")
  default void waitEndsWithFalse() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);
    Duration maxWait = scene.ttls(0.4);

    long start = scene.cluster().time().nanos();
    boolean granted = scene.await("the end of the wait", waiter.acquire(maxWait));

    assertThat(granted).isFalse();
    assertThat(scene.since(start)).isGreaterThanOrEqualTo(maxWait);
    assertThat(scene.waiters()).isZero();
    scene.release(holder);
    assertThat(scene.isHeld(N1)).isFalse();
    assertThat(waiter.checkAlive()).isFalse();
  }

  @Test
  @DisplayName("R38 A wait of zero does not queue")
  default void zeroWaitDoesNotQueue() {
    Scene scene = scene();
    Lease holder = scene.held(N1);

    boolean granted = scene.await("the acquire", scene.lease(N2).acquire(Duration.ZERO));

    assertThat(granted).isFalse();
    assertThat(scene.waiters()).isZero();
    assertThat(holder.checkAlive()).isTrue();
  }

  @Test
  @DisplayName("R39 Cancelling a wait leaves the queue")
  default void cancelLeavesTheQueue() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);
    CompletableFuture<Boolean> result = scene.queued(waiter, 1);

    result.cancel(true);
    scene.until("the queue is empty", () -> scene.waiters() == 0);
    scene.release(holder);

    assertThat(scene.isHeld(N1)).isFalse();
    assertThat(waiter.checkAlive()).isFalse();
    assertThat(scene.acquired(waiter)).as("the handle is reusable").isTrue();
  }

  @Test
  @DisplayName("R125 A wait is cancelled once all the stages derived from it have ended")
  default void endingTheDerivedStagesLeavesTheQueue() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);
    CompletableFuture<Boolean> result = scene.queued(waiter, 1);
    CompletableFuture<Void> first = result.thenRun(() -> {});
    CompletableFuture<Void> second = result.thenApply(held -> held).thenRun(() -> {});

    first.cancel(true);
    assertThat(result).isNotDone();
    second.completeExceptionally(new TimeoutException());
    scene.until("the queue is empty", () -> scene.waiters() == 0);
    scene.release(holder);

    assertThat(scene.isHeld(N1)).isFalse();
    assertThat(waiter.checkAlive()).isFalse();

    assertThat(scene.acquired(holder)).isTrue();
    result = scene.queued(waiter, 1);
    result.copy().complete(false);
    result.copy().cancel(true);
    scene.release(holder);
    scene.until("the wait ends", result::isDone);

    assertThat(result).as("the end of a copy keeps the wait").isCompletedWithValue(true);
    assertThat(waiter.checkAlive()).isTrue();
  }

  /** cases.md, 41, 57: the grant and the cancellation may occur in either order. */
  @Test
  @DisplayName("R40 A grant to a cancelled acquire is released")
  default void cancelledGrantIsGivenBack() {
    Scene scene = scene();
    Lease lease = scene.lease(N1);

    for (int round = 0; round < Math.min(20, scene.cluster().rounds()); round++) {
      CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();
      boolean cancelled = result.cancel(true);
      if (cancelled) {
        scene.until("nothing stays held", () -> !scene.isHeld(N2));
      }

      assertThat(lease.checkAlive()).isEqualTo(!cancelled);
      scene.release(lease);
    }
  }

  /**
   * cases.md, 59: a second acquire confirms the grant of a cancelled one, and may be cancelled too.
   */
  @Test
  @DisplayName("R96 A shared grant is released only after all its callers have cancelled")
  default void grantIsGivenBackOnceAllHaveLeft() {
    Scene scene = scene();
    Lease lease = scene.lease(N1);

    for (int round = 0; round < Math.min(20, scene.cluster().rounds()); round++) {
      boolean firstCancelled = lease.acquire().toCompletableFuture().cancel(true);
      boolean secondCancelled = lease.acquire().toCompletableFuture().cancel(true);
      if (firstCancelled && secondCancelled) {
        scene.until("nothing stays held", () -> !scene.isHeld(N2));
      }
      assertThat(lease.checkAlive()).isEqualTo(!(firstCancelled && secondCancelled));
      scene.release(lease);

      boolean unusedCancelled = lease.acquire().toCompletableFuture().cancel(true);
      assertThat(scene.acquired(lease)).isTrue();
      assertThat(scene.isHeld(N2)).as("held after a successful acquire").isTrue();
      assertThat(lease.checkAlive()).isTrue();
      scene.release(lease);
    }
  }

  @Test
  @DisplayName("R41 A shared wait continues until its last caller cancels")
  default void sharedWaitGoesOnUntilTheLastCancels() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);
    CompletableFuture<Boolean> first = scene.queued(waiter, 1);
    CompletableFuture<Boolean> second = waiter.acquire(scene.ttls(20)).toCompletableFuture();
    Lease behind = scene.lease(N3);
    CompletableFuture<Boolean> leaving = scene.queued(behind, 2);
    CompletableFuture<Boolean> leavingToo = behind.acquire(scene.ttls(20)).toCompletableFuture();

    first.cancel(true);
    leaving.cancel(true);
    leavingToo.cancel(true);
    scene.until("one waiter remains", () -> scene.waiters() == 1);
    scene.release(holder);

    assertThat(scene.await("the remaining caller's grant", second)).isTrue();
    assertThat(waiter.checkAlive()).isTrue();
    assertThat(behind.checkAlive()).isFalse();
  }

  @Test
  @DisplayName("R42 A release ends a wait, which returns false")
  default void releaseEndsAWait() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);
    CompletableFuture<Boolean> result = scene.queued(waiter, 1);

    scene.release(waiter);

    assertThat(scene.await("the acquire", result)).isFalse();
    assertThat(scene.waiters()).isZero();
    assertThat(holder.checkAlive()).isTrue();
    scene.release(holder);
    assertThat(scene.isHeld(N3)).isFalse();
  }

  @Test
  @DisplayName("R43 A revocation hands the lease to the first waiter")
  default void revocationHandsOver() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);
    CompletableFuture<Boolean> result = scene.queued(waiter, 1);

    scene.revoke(N3, holder);

    assertThat(scene.await("the hand-over", result)).isTrue();
    assertThat(waiter.checkAlive()).isTrue();
    assertThat(holder.checkAlive()).isFalse();
  }

  /** See cases.md, 67, 109: in another system, the map of waiters leaked. */
  @Test
  @DisplayName("R44 Abandoned waits leave no state in the store")
  default void givenUpWaitsLeaveNothing() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);

    for (int round = 0; round < scene.cluster().rounds(); round++) {
      if (round % 2 == 0) {
        CompletionStage<Boolean> result = waiter.acquire(Duration.ofMillis(1));
        assertThat(scene.await("the end of the wait", result)).isFalse();
      } else {
        waiter.acquire(scene.ttl()).toCompletableFuture().cancel(true);
      }
    }

    scene.until("the queue is empty", () -> scene.waiters() == 0);
    assertThat(holder.checkAlive()).isTrue();
    scene.release(holder);
    scene.until("the lease is free", () -> !scene.isHeld(N1));
  }
}
