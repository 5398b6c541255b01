package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.contract.ContractCluster.Capability;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for reclaim, in which a newer process of the same owner takes over a lease. */
public interface ReclaimRules {

  Scene scene();

  private static Lease reclaiming(Scene scene, String node, String owner) {
    return scene.cluster().node(node).lease(scene.settings(owner).withReclaim(true));
  }

  /** cases.md, 31, 98: the older process may only be paused. */
  @Test
  @DisplayName("R70 Without reclaim, a restarted owner waits for its old lease to expire")
  default void withoutReclaimTheOwnerWaits() {
    Scene scene = scene();
    scene.require(Capability.CRASH);
    Lease former = scene.held(N1, "a");
    long before = scene.token(former);

    long start = scene.cluster().time().nanos();
    assertThat(scene.acquired(former)).as("confirmed, so renewed after the start").isTrue();
    scene.cluster().crash(N1);
    Lease again = scene.lease(N1, "a");
    boolean immediate = scene.acquired(again);
    boolean later = scene.await("the takeover", again.acquire(scene.ttls(20)));

    assertThat(immediate).isFalse();
    assertThat(later).isTrue();
    assertThat(scene.since(start)).isGreaterThanOrEqualTo(scene.ttl());
    assertThat(scene.token(again)).isGreaterThan(before);
  }

  /** cases.md, 31: the new process gets a new token, and the old process is notified. */
  @Test
  @DisplayName("R71 With reclaim, a restarted owner takes over immediately")
  default void reclaimTakesOverAtOnce() {
    Scene scene = scene();
    scene.require(Capability.RECLAIM);
    Lease older = scene.held(N1, "a");
    long before = scene.token(older);
    Losses losses = Losses.of(older);
    scene.restart(N2);
    Lease newer = reclaiming(scene, N2, "a");

    boolean granted = scene.acquired(newer);
    scene.until("the older process is notified", () -> losses.count() > 0);
    scene.settle();

    assertThat(granted).isTrue();
    assertThat(scene.token(newer)).isGreaterThan(before);
    assertThat(newer.checkAlive()).isTrue();
    losses.assertOnce(older, before, LeaseLost.Reason.TAKEN_OVER);
  }

  @Test
  @DisplayName("R72 Reclaim does not affect other owners")
  default void reclaimTakesNothingFromOthers() {
    Scene scene = scene();
    scene.require(Capability.RECLAIM);
    Lease holder = scene.held(N1, "a");
    scene.restart(N2);

    boolean granted = scene.acquired(reclaiming(scene, N2, "b"));

    assertThat(granted).isFalse();
    assertThat(holder.checkAlive()).isTrue();
  }

  @Test
  @DisplayName("R73 An older process cannot reclaim from a newer one")
  default void olderProcessReclaimsNothing() {
    Scene scene = scene();
    scene.require(Capability.RECLAIM);
    Lease older = reclaiming(scene, N1, "a");
    scene.hold(older);
    scene.release(older);
    scene.restart(N2);
    Lease newer = scene.held(N2, "a");

    boolean granted = scene.acquired(older);

    assertThat(granted).isFalse();
    assertThat(newer.checkAlive()).isTrue();
  }

  @Test
  @DisplayName("R74 A reclaim bypasses the queue and preserves it")
  default void reclaimPassesTheQueueBy() {
    Scene scene = scene();
    scene.require(Capability.RECLAIM);
    scene.held(N1, "a");
    scene.restart(N2);
    Lease waiter = scene.lease(N3, "b");
    CompletableFuture<Boolean> result = scene.queued(waiter, 1);
    Lease newer = reclaiming(scene, N2, "a");

    assertThat(scene.acquired(newer)).isTrue();
    scene.settle();
    assertThat(result).isNotDone();
    scene.release(newer);

    assertThat(scene.await("the waiter's turn", result)).isTrue();
    assertThat(waiter.checkAlive()).isTrue();
  }
}
