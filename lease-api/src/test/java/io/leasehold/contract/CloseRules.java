package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.contract.ContractCluster.Capability;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for closing a provider. */
public interface CloseRules {

  Scene scene();

  /** The holder may be in the middle of a step, so no successor may start before its deadline. */
  @Test
  @DisplayName("R122 Closing leaves a held lease to expire, and reports its loss")
  default void closeLeavesAHeldLeaseToExpire() {
    Scene scene = scene();
    Lease lease = scene.held(N3);
    long token = scene.token(lease);
    Losses losses = Losses.of(lease);

    scene.cluster().close(N3);

    assertThat(lease.checkAlive()).isFalse();
    assertThat(scene.acquired(scene.lease(N1))).as("granted during the holder's step").isFalse();
    scene.until("the handler is notified", () -> losses.count() > 0);
    losses.assertOnce(lease, token, LeaseLost.Reason.CLOSED);
    assertThat(scene.await("the expiry", scene.lease(N2).acquire(scene.ttls(20)))).isTrue();
  }

  @Test
  @DisplayName("R123 The last call of releaseOnClose or expireOnClose applies to a hold")
  default void lastChoiceForTheCloseApplies() {
    Scene scene = scene();
    LeaseSettings other = scene.settings(N3).withName(scene.name() + "/other");
    scene.held(N3).releaseOnClose();
    scene.lease(N3).expireOnClose();
    Lease released = scene.cluster().node(N3).lease(other);
    released.expireOnClose();
    released.releaseOnClose();
    scene.hold(released);

    scene.cluster().close(N3);

    assertThat(scene.acquired(scene.lease(N1))).isFalse();
    scene.hold(scene.cluster().node(N1).lease(other));
  }

  /** cases.md, 11: a hold is either released or reported lost, never both. */
  @Test
  @DisplayName("R64 Closing frees the leases marked with releaseOnClose, without reporting losses")
  default void closeFreesTheMarkedLeases() {
    Scene scene = scene();
    List<String> names = IntStream.range(0, 3).mapToObj(i -> scene.name() + "/" + i).toList();
    List<Lease> leases =
        names.stream()
            .map(name -> scene.cluster().node(N3).lease(scene.settings(N3).withName(name)))
            .toList();
    leases.forEach(Lease::releaseOnClose);
    leases.forEach(scene::hold);
    List<Losses> losses = leases.stream().map(Losses::of).toList();

    scene.cluster().close(N3);

    assertThat(leases).noneMatch(Lease::checkAlive);
    for (String name : names) {
      scene.hold(scene.cluster().node(N1).lease(scene.settings(N1).withName(name)));
    }
    scene.settle();
    losses.forEach(Losses::assertNone);
  }

  /** cases.md, 77: work is drained before its lease is free, not after. */
  @Test
  @DisplayName("R95 Closing stops registered work before it releases leases")
  default void closeStopsWorkFirst() {
    Scene scene = scene();
    Lease lease = scene.held(N3);
    LeaseProvider provider = scene.cluster().node(N3);
    List<Boolean> aliveWhenStopped = new CopyOnWriteArrayList<>();
    var unusedWork =
        provider.beforeClose(() -> {
          aliveWhenStopped.add(lease.checkAlive());
          return CompletableFuture.completedFuture(null);
        });
    Subscription finishedWork =
        provider.beforeClose(() -> {
          throw new AssertionError("an unsubscribed stop action ran");
        });
    finishedWork.close();

    scene.cluster().close(N3);
    provider.close();

    assertThat(aliveWhenStopped).as("stopped once, while still held").containsExactly(true);
    assertThat(lease.checkAlive()).isFalse();
  }

  /** A worker that is stopped by an interrupt calls close with its interrupt flag still set. */
  @Test
  @DisplayName("R94 Closing works on an interrupted thread")
  default void closeOnAnInterruptedThreadStillReleases() {
    Scene scene = scene();
    Lease lease = scene.held(N3);
    lease.releaseOnClose();

    Thread.currentThread().interrupt();
    scene.cluster().close(N3);
    boolean stillInterrupted = Thread.interrupted();

    assertThat(stillInterrupted).isTrue();
    assertThat(lease.checkAlive()).isFalse();
    assertThat(scene.acquired(scene.lease(N1))).as("free immediately").isTrue();
  }

  @Test
  @DisplayName("R65 A closed provider grants and holds nothing")
  default void closedProviderGivesOutNothing() {
    Scene scene = scene();
    LeaseProvider provider = scene.cluster().node(N3);
    Lease lease = scene.held(N3);
    lease.releaseOnClose();
    Losses losses = Losses.of(lease);

    scene.cluster().close(N3);

    assertThat(lease.checkAlive()).isFalse();
    assertThat(lease.fencingToken()).isEmpty();
    assertThat(scene.awaitFailure("an acquire", lease.acquire()))
        .isInstanceOf(LeaseUnavailableException.class);
    assertThat(scene.awaitFailure("a waiting acquire", lease.acquire(scene.ttl())))
        .isInstanceOf(LeaseUnavailableException.class);
    scene.release(lease);
    assertThatThrownBy(() -> provider.lease(scene.settings(N3)))
        .isInstanceOf(IllegalStateException.class);
    losses.assertNone();
  }

  @Test
  @DisplayName("R66 Closing is idempotent")
  default void closeIsIdempotent() {
    Scene scene = scene();
    LeaseProvider provider = scene.cluster().node(N3);
    scene.held(N3).releaseOnClose();

    scene.cluster().close(N3);
    provider.close();
    provider.close();

    assertThat(scene.acquired(scene.lease(N1))).isTrue();
  }

  /** cases.md, 61, 23: closing during an acquire leaves no queue entry and reports no loss. */
  @Test
  @DisplayName("R67 Closing fails pending acquires and leaves their queues")
  default void closeEndsAcquiresUnderWay() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N3);
    Losses losses = Losses.of(waiter);
    CompletableFuture<Boolean> result = scene.queued(waiter, 1);
    // Complete another request, so that N3 has the store's response to the queued acquire. Closing
    // before that would make the acquire's outcome indeterminate.
    // That lease is left to expire, which must not keep the waiter in its queue.
    scene.hold(scene.cluster().node(N3).lease(scene.settings(N3).withName(scene.name() + "/next")));

    scene.cluster().close(N3);

    assertThat(scene.awaitFailure("the acquire", result))
        .isInstanceOf(LeaseUnavailableException.class);
    scene.until("the queue is empty", () -> scene.waiters() == 0);
    scene.release(holder);
    assertThat(scene.find(N1)).isEmpty();
    losses.assertNone();
  }

  /** cases.md, 65: closing takes bounded time, and handlers learn that the release failed. */
  @Test
  @DisplayName("R68 Closing during a partition reports the holds as lost, and they expire")
  default void closeWhileCutOffLosesTheHolds() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease lease = scene.held(N3);
    lease.releaseOnClose();
    long token = scene.token(lease);
    Losses losses = Losses.of(lease);
    Lease contender = scene.lease(N2);

    scene.cluster().disconnect(N3);
    scene.cluster().close(N3);
    boolean alive = lease.checkAlive();
    boolean granted = scene.await("the expiry", contender.acquire(scene.ttls(20)));

    assertThat(alive).isFalse();
    assertThat(granted).isTrue();
    losses.assertOnce(lease, token, LeaseLost.Reason.CLOSED, LeaseLost.Reason.UNREACHABLE);
  }

  /** cases.md, 79: a graceful restart does not wait for the TTL. */
  @Test
  @DisplayName("R69 After a release on close and a restart, the same owner need not wait")
  default void restartedOwnerNeedNotWait() {
    Scene scene = scene();
    Lease lease = scene.held(N3, "a");
    lease.releaseOnClose();
    long before = scene.token(lease);

    scene.restart(N3);
    Lease again = scene.lease(N3, "a");

    assertThat(scene.acquired(again)).isTrue();
    assertThat(scene.token(again)).isGreaterThan(before);
  }
}
