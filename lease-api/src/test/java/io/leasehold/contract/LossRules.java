package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.contract.ContractCluster.Capability;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Rules for {@link Lease#onLost} handlers: when they are called and what they may do. These rules
 * cause losses by revocation, which needs no fault injection.
 */
public interface LossRules {

  Scene scene();

  @Test
  @DisplayName("R21 Each handler is notified once, after the lease has stopped being alive")
  default void eachHandlerIsToldOnce() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    long token = scene.token(lease);
    Losses first = Losses.of(lease);
    Losses second = Losses.of(lease);

    scene.revoke(N2, lease);
    scene.until("both handlers are notified", () -> first.count() > 0 && second.count() > 0);
    scene.settle();

    first.assertOnce(lease, token, LeaseLost.Reason.REVOKED);
    second.assertOnce(lease, token, LeaseLost.Reason.REVOKED);
  }

  /**
   * See cases.md, 23: in another system, a candidate that had never led was notified that it had
   * stopped leading.
   */
  @Test
  @DisplayName("R22 A lease that was never held is never reported lost")
  default void nothingIsToldOfAHoldThatNeverWas() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease contender = scene.lease(N2);
    Losses losses = Losses.of(contender);

    assertThat(scene.acquired(contender)).isFalse();
    scene.revoke(N2, holder);
    scene.settle();

    losses.assertNone();
  }

  @Test
  @DisplayName("R23 A handler that throws stays registered and does not affect others")
  default void throwingHandlerDisturbsNoOther() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    AtomicInteger thrown = new AtomicInteger();
    Subscription unusedThrower =
        lease.onLost(_ -> {
          thrown.incrementAndGet();
          throw new IllegalStateException("a handler of the contract kit throws");
        });
    Losses losses = Losses.of(lease);

    scene.revoke(N2, lease);
    scene.until("the first loss is reported", () -> losses.count() == 1 && thrown.get() == 1);
    scene.until("the lease is free", () -> scene.acquired(lease));
    scene.revoke(N2, lease);

    scene.until("the second loss is reported", () -> losses.count() == 2 && thrown.get() == 2);
  }

  /** cases.md, 34: the set of handlers changes while they are called. */
  @Test
  @DisplayName("R24 A handler may add and remove handlers")
  default void handlerMayChangeTheHandlers() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    AtomicInteger calls = new AtomicInteger();
    Losses other = Losses.of(lease);
    List<Losses> added = new CopyOnWriteArrayList<>();
    List<Subscription> ownSubscription = new CopyOnWriteArrayList<>();
    ownSubscription.add(
        lease.onLost(_ -> {
          calls.incrementAndGet();
          ownSubscription.forEach(Subscription::close);
          other.unsubscribe();
          added.add(Losses.of(lease));
        }));

    scene.revoke(N2, lease);
    scene.until("the handler ran", () -> added.size() == 1);
    scene.settle();

    assertThat(calls).hasValue(1);
    assertThat(other.count()).isLessThanOrEqualTo(1);
    added.getFirst().assertNone();
  }

  @Test
  @DisplayName("R25 A handler may acquire the lease again")
  default void handlerMayAcquire() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    long before = scene.token(lease);
    List<CompletionStage<Boolean>> again = new CopyOnWriteArrayList<>();
    Subscription unusedAcquirer = lease.onLost(_ -> again.add(lease.acquire(scene.ttl())));

    scene.revoke(N2, lease);
    scene.until("the handler acquires", () -> again.size() == 1);
    boolean granted = scene.await("the handler's acquire", again.getFirst());

    assertThat(granted).isTrue();
    assertThat(lease.checkAlive()).isTrue();
    assertThat(scene.token(lease)).isGreaterThan(before);
  }

  /**
   * See cases.md, 28: in another system, releasing inside the callback reported the loss again and
   * hung.
   */
  @Test
  @DisplayName("R26 A release inside a handler does nothing")
  default void handlerMayRelease() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    long token = scene.token(lease);
    Losses losses = Losses.of(lease);
    List<CompletionStage<Void>> released = new CopyOnWriteArrayList<>();
    Subscription unusedReleaser = lease.onLost(_ -> released.add(lease.release()));

    scene.revoke(N2, lease);
    scene.until("the handler releases", () -> released.size() == 1);
    scene.await("the handler's release", released.getFirst());
    scene.settle();

    losses.assertOnce(lease, token, LeaseLost.Reason.REVOKED);
    assertThat(released).hasSize(1);
  }

  /** cases.md, 37. If this hangs, handlers run on a thread that must deliver the response. */
  @Test
  @DisplayName("R27 A handler may block on an acquire")
  default void handlerMayBlock() {
    Scene scene = scene();
    scene.require(Capability.BLOCKING_CALLBACKS);
    Lease lease = scene.held(N1);
    Lease other =
        scene.cluster().node(N1).lease(scene.settings(N1).withName(scene.name() + "/other"));
    List<Boolean> results = new CopyOnWriteArrayList<>();
    Subscription unusedBlocker =
        lease.onLost(_ -> results.add(other.acquire().toCompletableFuture().join()));

    scene.revoke(N2, lease);

    scene.until("the handler has waited", () -> results.size() == 1);
    assertThat(results).containsExactly(true);
    assertThat(other.checkAlive()).isTrue();
  }

  /**
   * cases.md, 37. If this hangs, stages complete on a thread that must deliver the next response.
   */
  @Test
  @DisplayName("R28 A dependent stage may block on another acquire")
  default void completionMayBlock() {
    Scene scene = scene();
    scene.require(Capability.BLOCKING_CALLBACKS);
    Lease lease = scene.lease(N1);
    Lease other =
        scene.cluster().node(N1).lease(scene.settings(N1).withName(scene.name() + "/other"));

    CompletionStage<Boolean> both =
        lease.acquire().thenApply(held -> held && other.acquire().toCompletableFuture().join());

    assertThat(scene.await("both acquires", both)).isTrue();
    assertThat(lease.checkAlive()).isTrue();
    assertThat(other.checkAlive()).isTrue();
  }

  /** cases.md, 32: a caller that registers late must check {@link Lease#checkAlive}. */
  @Test
  @DisplayName("R29 A handler is not notified of earlier losses")
  default void lateHandlerIsNotTold() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    Losses early = Losses.of(lease);

    scene.revoke(N2, lease);
    scene.until("the loss is reported", () -> early.count() == 1);
    Losses late = Losses.of(lease);
    scene.settle();

    late.assertNone();
    assertThat(lease.checkAlive()).isFalse();
  }

  @Test
  @DisplayName("R30 A removed handler is not called, and removal is idempotent")
  default void unsubscribedHandlerIsNotTold() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    Losses removed = Losses.of(lease);
    Losses remaining = Losses.of(lease);

    removed.unsubscribe();
    removed.unsubscribe();
    scene.revoke(N2, lease);
    scene.until("the remaining handler is notified", () -> remaining.count() == 1);
    scene.settle();

    removed.assertNone();
  }

  @Test
  @DisplayName("R31 A handler stays registered for later grants")
  default void handlerStaysRegistered() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    long first = scene.token(lease);
    Losses losses = Losses.of(lease);

    scene.revoke(N2, lease);
    scene.until("the first loss is reported", () -> losses.count() == 1);
    scene.until("the lease is free", () -> scene.acquired(lease));
    long second = scene.token(lease);
    scene.revoke(N2, lease);
    scene.until("the second loss is reported", () -> losses.count() == 2);
    scene.settle();

    assertThat(losses.seen())
        .extracting(LeaseLost::fencingToken)
        .as("tokens of the losses")
        .containsExactly(first, second);
  }

  /** See cases.md, 101: in another system, two callers in one session both held the lock. */
  @Test
  @DisplayName("R32 A loss notifies the handlers of all its handles, and no others")
  default void handlersBelongToTheHold() {
    Scene scene = scene();
    Lease lease = scene.held(N1, "a");
    long token = scene.token(lease);
    Losses sameHold = Losses.of(scene.lease(N1, "a"));
    Losses otherOwner = Losses.of(scene.lease(N1, "b"));
    Losses otherNode = Losses.of(scene.lease(N2, "a"));

    scene.revoke(N2, lease);
    scene.until("the other handle's handler is notified", () -> sameHold.count() == 1);
    scene.settle();

    sameHold.assertOnce(lease, token, LeaseLost.Reason.REVOKED);
    otherOwner.assertNone();
    otherNode.assertNone();
  }

  /** cases.md, 29: a handler that waits for a thread which uses the lease must not deadlock. */
  @Test
  @DisplayName("R33 Handlers run without any of the provider's locks")
  default void handlersRunUnderNoLock() {
    Scene scene = scene();
    scene.require(Capability.BLOCKING_CALLBACKS);
    Lease lease = scene.held(N1);
    List<Boolean> seen = new CopyOnWriteArrayList<>();
    Subscription unusedBlocker =
        lease.onLost(_ -> {
          CompletableFuture<Boolean> otherThread =
              CompletableFuture.supplyAsync(() -> {
                lease.onLost(_ -> {}).close();
                CompletionStage<Boolean> unusedResult = lease.acquire();
                CompletionStage<Void> unusedEnd = lease.release();
                return lease.remaining().isZero();
              });
          seen.add(otherThread.orTimeout(10, TimeUnit.SECONDS).join());
        });

    scene.revoke(N2, lease);

    scene.until("the handler has waited for the other thread", () -> seen.size() == 1);
  }
}
