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

/** Contenders that crash, stand still, or are cut off while they ask for a lease or wait for it. */
public interface ContenderFaultRules {

  Scene scene();

  /** cases.md, 13, 57, 121. */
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
        scene.ttls(0.3), "the other one holds", () -> !lease.checkAlive() && other.checkAlive());
    losses.assertNone();
  }

  /** cases.md, 1, 58, 64. */
  @Test
  @DisplayName("R59 A waiter that is partitioned for its TTL is skipped")
  default void cutOffWaiterIsSkipped() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease holder = scene.held(N1);
    Lease cutOff = scene.lease(N2);
    CompletableFuture<Boolean> answer = scene.queued(cutOff, 1);
    Lease next = scene.lease(N3);
    CompletableFuture<Boolean> nextAnswer = scene.queued(next, 2);

    scene.cluster().disconnect(N2);
    scene.advance(scene.ttls(1.3));
    scene.release(holder);
    boolean nextGranted = scene.await("the next in the queue", nextAnswer);

    assertThat(nextGranted).isTrue();
    scene.assertNotGranted(answer);
    scene.cluster().reconnect(N2);
    scene.always(
        scene.ttls(0.5), "the next one holds", () -> next.checkAlive() && !cutOff.checkAlive());
  }

  /** cases.md, 68: a dead waiter does not block the queue for ever. */
  @Test
  @DisplayName("R60 A crashed waiter blocks the queue for at most its TTL")
  default void crashedWaiterIsSkipped() {
    Scene scene = scene();
    scene.require(Capability.CRASH);
    Lease holder = scene.held(N1);
    CompletableFuture<Boolean> unusedForItIsNeverAnswered = scene.queued(scene.lease(N2), 1);
    Lease next = scene.lease(N3);
    CompletableFuture<Boolean> nextAnswer = scene.queued(next, 2);

    scene.cluster().crash(N2);
    scene.release(holder);

    assertThat(scene.await("the next in the queue", nextAnswer)).isTrue();
    assertThat(next.checkAlive()).isTrue();
  }

  /** cases.md, 1, 2. */
  @Test
  @DisplayName("R61 A waiter that is paused for its TTL is skipped")
  default void pausedWaiterIsSkipped() {
    Scene scene = scene();
    scene.require(Capability.PAUSE);
    scene.require(Capability.QUEUE_PLACES);
    Lease holder = scene.held(N1);
    Lease paused = scene.lease(N2);
    CompletableFuture<Boolean> answer = scene.queued(paused, 1);
    Lease next = scene.lease(N3);
    CompletableFuture<Boolean> nextAnswer = scene.queued(next, 2);

    scene.cluster().pause(N2);
    scene.advance(scene.ttls(1.3));
    scene.release(holder);
    boolean nextGranted = scene.await("the next in the queue", nextAnswer);
    scene.cluster().resume(N2);

    assertThat(nextGranted).isTrue();
    scene.assertNotGranted(answer);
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
    CompletableFuture<Boolean> answer = scene.queued(waiter, 1);

    scene.cluster().disconnect(N2);
    scene.release(holder);
    scene.settle();
    scene.cluster().reconnect(N2);

    assertThat(scene.await("the grant", answer)).isTrue();
    scene.always(scene.ttls(1.2), "it is held", waiter::checkAlive);
  }

  /** cases.md, 2, 62. */
  @Test
  @DisplayName("R63 A grant that arrives after its deadline is released")
  default void lateGrantIsNone() {
    Scene scene = scene();
    scene.require(Capability.DEAFEN);
    Lease lease = scene.held(N2); // so that its node has nothing else to ask for
    scene.release(lease);
    Losses losses = Losses.of(lease);

    scene.cluster().deafen(N2);
    long start = scene.cluster().time().nanos();
    CompletableFuture<Boolean> answer = lease.acquire(scene.ttls(4)).toCompletableFuture();
    scene.until("the store has granted it", () -> scene.find(N1).isPresent());
    Lease next = scene.lease(N3);
    CompletableFuture<Boolean> nextAnswer = scene.queued(next, 1);
    // Past the deadline, and before the call is given up for want of an answer.
    scene.until("the deadline passes", () -> scene.since(start).compareTo(scene.ttls(0.85)) > 0);
    scene.cluster().reconnect(N2);
    scene.until(
        "it is given back, and granted to the next",
        () -> {
          assertThat(lease.checkAlive()).isFalse();
          return nextAnswer.isDone();
        });

    assertThat(nextAnswer.join()).isTrue();
    assertThat(next.checkAlive()).isTrue();
    scene.assertNotGranted(answer);
    losses.assertNone();
  }
}
