package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.contract.ContractCluster.Capability;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for contenders that crash, pause or are partitioned during an acquire. */
public interface ContenderFaultRules {

  Scene scene();

  /** cases.md, 13, 57, 121: an acquire that fails in a partition must not block the lease later. */
  @Test
  @DisplayName("R57 A partitioned node's acquire fails and leaves no grant")
  default void cutOffAcquireFails() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease lease = scene.lease(N1);
    Losses losses = Losses.of(lease);

    scene.cluster().disconnect(N1);
    Throwable failure = scene.awaitFailure("the acquire", lease.acquire());
    scene.cluster().reconnect(N1);
    Lease other = scene.lease(N2);
    scene.until("another node can acquire", () -> scene.acquired(other));

    assertThat(failure).isInstanceOf(LeaseException.class);
    scene.always(
        scene.ttls(0.3),
        "only the other node holds",
        () -> !lease.checkAlive() && other.checkAlive());
    losses.assertNone();
  }

  /** cases.md, 1, 58, 64: a waiter that can no longer renew must not get the lease. */
  @Test
  @DisplayName("R59 A waiter that is partitioned for its TTL is skipped")
  default void cutOffWaiterIsSkipped() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease holder = scene.held(N1);
    Lease partitioned = scene.lease(N2);
    CompletableFuture<Boolean> result = scene.queued(partitioned, 1);
    Lease next = scene.lease(N3);
    CompletableFuture<Boolean> nextResult = scene.queued(next, 2);

    scene.cluster().disconnect(N2);
    scene.advance(scene.ttls(1.3));
    scene.release(holder);
    boolean nextGranted = scene.await("the next waiter's grant", nextResult);

    assertThat(nextGranted).isTrue();
    scene.assertNotGranted(result);
    scene.cluster().reconnect(N2);
    scene.always(
        scene.ttls(0.5),
        "only the next waiter holds",
        () -> next.checkAlive() && !partitioned.checkAlive());
  }

  /** cases.md, 68: a dead waiter does not block the queue forever. */
  @Test
  @DisplayName("R60 A crashed waiter blocks the queue for at most its TTL")
  default void crashedWaiterIsSkipped() {
    Scene scene = scene();
    scene.require(Capability.CRASH);
    Lease holder = scene.held(N1);
    CompletableFuture<Boolean> unusedAcquire = scene.queued(scene.lease(N2), 1);
    Lease next = scene.lease(N3);
    CompletableFuture<Boolean> nextResult = scene.queued(next, 2);

    scene.cluster().crash(N2);
    scene.release(holder);

    assertThat(scene.await("the next waiter's grant", nextResult)).isTrue();
    assertThat(next.checkAlive()).isTrue();
  }

  /** cases.md, 1, 2: a waiter whose TTL elapsed during a pause must not get the lease. */
  @Test
  @DisplayName("R61 A waiter that is paused for its TTL is skipped")
  default void pausedWaiterIsSkipped() {
    Scene scene = scene();
    scene.require(Capability.PAUSE);
    scene.require(Capability.QUEUE_PLACES);
    Lease holder = scene.held(N1);
    Lease paused = scene.lease(N2);
    CompletableFuture<Boolean> result = scene.queued(paused, 1);
    Lease next = scene.lease(N3);
    CompletableFuture<Boolean> nextResult = scene.queued(next, 2);

    scene.cluster().pause(N2);
    scene.advance(scene.ttls(1.3));
    scene.release(holder);
    boolean nextGranted = scene.await("the next waiter's grant", nextResult);
    scene.cluster().resume(N2);

    assertThat(nextGranted).isTrue();
    scene.assertNotGranted(result);
    assertThat(paused.checkAlive()).isFalse();
    assertThat(next.checkAlive()).isTrue();
  }

  @Test
  @DisplayName("R62 A briefly partitioned waiter receives its grant afterwards")
  default void briefDisconnectionKeepsThePlace() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);
    CompletableFuture<Boolean> result = scene.queued(waiter, 1);

    scene.cluster().disconnect(N2);
    scene.release(holder);
    scene.settle();
    scene.cluster().reconnect(N2);

    assertThat(scene.await("the grant", result)).isTrue();
    scene.always(scene.ttls(1.2), "the lease is held", waiter::checkAlive);
  }

  /** cases.md, 2, 62: a grant that arrives after its deadline must not count as held. */
  @Test
  @DisplayName("R63 A grant that arrives after its deadline is released")
  default void lateGrantIsNone() {
    Scene scene = scene();
    scene.require(Capability.DEAFEN);
    // Acquire and release once, so that the node's setup requests complete before the fault.
    Lease lease = scene.held(N2);
    scene.release(lease);
    Losses losses = Losses.of(lease);

    scene.cluster().deafen(N2);
    long start = scene.cluster().time().nanos();
    CompletableFuture<Boolean> result = lease.acquire(scene.ttls(4)).toCompletableFuture();
    scene.until("the store has granted the lease", () -> scene.find(N1).isPresent());
    Lease next = scene.lease(N3);
    CompletableFuture<Boolean> nextResult = scene.queued(next, 1);
    // Reconnect after the local deadline, but before the acquire times out.
    scene.until("the deadline passes", () -> scene.since(start).compareTo(scene.ttls(0.85)) > 0);
    scene.cluster().reconnect(N2);
    scene.until(
        "the late grant is released and handed over",
        () -> {
          assertThat(lease.checkAlive()).isFalse();
          return nextResult.isDone();
        });

    assertThat(nextResult.join()).isTrue();
    assertThat(next.checkAlive()).isTrue();
    scene.assertNotGranted(result);
    losses.assertNone();
  }
}
