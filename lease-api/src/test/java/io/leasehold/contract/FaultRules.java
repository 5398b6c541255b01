package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.contract.ContractCluster.Capability;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Rules for holders that crash, pause or are partitioned. {@link ContenderFaultRules} covers the
 * same faults during an acquire.
 */
public interface FaultRules {

  Scene scene();

  @Test
  @DisplayName(
      "R49 A crashed holder's lease is free one TTL after its last renewal, and not before")
  default void crashedHolderRunsOut() {
    Scene scene = scene();
    scene.require(Capability.CRASH);
    Lease holder = scene.held(N1);
    long token = scene.token(holder);
    Lease contender = scene.lease(N2);

    long start = scene.cluster().time().nanos();
    assertThat(scene.acquired(holder)).as("confirmed, so renewed after the start").isTrue();
    scene.cluster().crash(N1);
    boolean immediate = scene.acquired(contender);
    boolean later = scene.await("the takeover", contender.acquire(scene.ttls(20)));

    assertThat(immediate).isFalse();
    assertThat(later).isTrue();
    assertThat(scene.since(start)).isGreaterThanOrEqualTo(scene.ttl());
    assertThat(scene.token(contender)).isGreaterThan(token);
  }

  /**
   * cases.md, 4, 5, 7, 8, 17, 19, 20. If both handles are alive, check that the holder's deadline
   * counts from when its request was sent.
   */
  @Test
  @DisplayName("R50 A partitioned holder stops being alive before the next grant")
  default void cutOffHolderEndsBeforeTheNextBegins() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease holder = scene.held(N1);
    long token = scene.token(holder);
    Losses losses = Losses.of(holder);
    Lease contender = scene.lease(N2);

    long start = scene.cluster().time().nanos();
    assertThat(scene.acquired(holder)).as("confirmed, so renewed after the start").isTrue();
    scene.cluster().disconnect(N1);
    CompletableFuture<Boolean> result = contender.acquire(scene.ttls(20)).toCompletableFuture();
    scene.until(
        "the contender is granted",
        () -> {
          assertThat(Scene.notBoth(contender, holder)).isTrue();
          return result.isDone();
        });

    assertThat(result.join()).isTrue();
    assertThat(scene.since(start)).isGreaterThanOrEqualTo(scene.ttl());
    scene.always(
        scene.ttls(1.2),
        "only the contender holds during the partition",
        () -> contender.checkAlive() && !holder.checkAlive());

    scene.cluster().reconnect(N1);
    scene.always(
        scene.ttls(0.5),
        "only the contender holds after the former holder reconnects",
        () -> contender.checkAlive() && !holder.checkAlive());
    losses.assertOnce(
        holder,
        token,
        LeaseLost.Reason.UNREACHABLE,
        LeaseLost.Reason.EXPIRED,
        LeaseLost.Reason.TAKEN_OVER);
    assertThat(scene.acquired(holder)).isFalse();
  }

  @Test
  @DisplayName("R51 The first check after a pause longer than the TTL returns false")
  default void pausedHolderFindsItsLeaseLost() {
    Scene scene = scene();
    scene.require(Capability.PAUSE);
    Lease holder = scene.held(N1);
    long token = scene.token(holder);
    Losses losses = Losses.of(holder);
    Lease contender = scene.lease(N2);

    scene.cluster().pause(N1);
    scene.advance(scene.ttls(1.2));
    boolean firstCheck = holder.checkAlive();
    assertThat(scene.await("the takeover", contender.acquire(scene.ttls(20)))).isTrue();
    scene.cluster().resume(N1);
    scene.until("the former holder is notified", () -> losses.count() > 0);
    scene.settle();

    assertThat(firstCheck).isFalse();
    losses.assertOnce(
        holder,
        token,
        LeaseLost.Reason.UNREACHABLE,
        LeaseLost.Reason.EXPIRED,
        LeaseLost.Reason.TAKEN_OVER,
        LeaseLost.Reason.SESSION_LOST);
    assertThat(holder.checkAlive()).isFalse();
    assertThat(contender.checkAlive()).isTrue();
  }

  /** cases.md, 44, 49: a lost renewal is retried before the deadline. */
  @Test
  @DisplayName("R52 A short partition loses no lease")
  default void shortDisconnectionLosesNothing() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease holder = scene.held(N1);
    Losses losses = Losses.of(holder);
    assertThat(scene.acquired(holder)).as("confirmed").isTrue();

    scene.cluster().disconnect(N1);
    scene.always(scene.ttls(0.4), "the lease is held", holder::checkAlive);
    scene.cluster().reconnect(N1);

    scene.always(scene.ttls(1.5), "the lease is held", holder::checkAlive);
    losses.assertNone();
  }

  @Test
  @DisplayName("R53 A short pause loses no lease")
  default void shortPauseLosesNothing() {
    Scene scene = scene();
    scene.require(Capability.PAUSE);
    Lease holder = scene.held(N1);
    Losses losses = Losses.of(holder);
    assertThat(scene.acquired(holder)).as("confirmed").isTrue();

    scene.cluster().pause(N1);
    scene.advance(scene.ttls(0.4));
    scene.cluster().resume(N1);

    scene.always(scene.ttls(1.5), "the lease is held", holder::checkAlive);
    losses.assertNone();
  }

  /**
   * See cases.md, 5, 20: in another system, a client relied on its old lock after reconnecting, and
   * the lock then expired.
   */
  @Test
  @DisplayName("R54 A loss is final for its token")
  default void lostHoldDoesNotComeBack() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease lease = scene.held(N1);
    long token = scene.token(lease);
    Losses losses = Losses.of(lease);

    scene.cluster().disconnect(N1);
    scene.until("the local deadline passes", () -> !lease.checkAlive());
    scene.cluster().reconnect(N1);
    scene.always(scene.ttls(0.5), "the lease stays lost", () -> !lease.checkAlive());
    scene.until("the lease is acquired again", () -> scene.acquired(lease));

    assertThat(scene.token(lease)).isGreaterThan(token);
    scene.always(scene.ttls(1.2), "late responses do not end the new hold", lease::checkAlive);
    assertThat(losses.count()).isEqualTo(1);
  }

  /** cases.md, 47: renewing the session for another lease must not keep the lost lease held. */
  @Test
  @DisplayName("R92 A node releases a lost lease even if its session continues")
  default void lostHoldIsGivenBack() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease lost = scene.held(N1);
    LeaseSettings longer =
        scene
            .settings(N1)
            .withName(scene.name() + "/kept")
            .withTtl(scene.ttls(10))
            .withRenewalInterval(scene.ttls(0.3));
    Lease kept = scene.cluster().node(N1).lease(longer);
    scene.hold(kept);

    scene.cluster().disconnect(N1);
    scene.until("the short lease is lost", () -> !lost.checkAlive());
    scene.cluster().reconnect(N1);
    scene.until("the lost lease is released", () -> !scene.isHeld(N2));

    assertThat(kept.checkAlive()).isTrue();
    scene.release(kept);
  }

  /** cases.md, 7, 8, 17: detecting the loss must not depend on a TCP timeout. */
  @Test
  @DisplayName("R55 A partitioned holder is notified within the TTL")
  default void cutOffHolderIsToldInTime() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease lease = scene.held(N1);
    long token = scene.token(lease);
    Losses losses = Losses.of(lease);

    scene.cluster().disconnect(N1);
    long start = scene.cluster().time().nanos();
    scene.until("the lease is lost", () -> !lease.checkAlive());
    boolean inTime = scene.since(start).compareTo(scene.ttl()) < 0;
    scene.until("the handler is notified", () -> losses.count() > 0);
    scene.settle();

    assertThat(inTime).isTrue();
    losses.assertOnce(lease, token, LeaseLost.Reason.UNREACHABLE);
  }

  /**
   * See cases.md, 86: in another system, the reaper slept until the first expiry and missed a
   * shorter lease added later.
   */
  @Test
  @DisplayName("R56 Each lease of a node expires by its own TTL")
  default void shortLeaseRunsOutBesideALongOne() {
    Scene scene = scene();
    scene.require(Capability.CRASH);
    Lease longLease =
        scene
            .cluster()
            .node(N1)
            .lease(scene.settings(N1).withName(scene.name() + "/long").withTtl(scene.ttls(10)));
    scene.hold(longLease);
    scene.held(N1);

    scene.cluster().crash(N1);
    boolean granted = scene.await("the short lease", scene.lease(N2).acquire(scene.ttls(5)));
    Lease contender =
        scene.cluster().node(N2).lease(longLease.settings().withOwner(N2).withTtl(scene.ttl()));

    assertThat(granted).isTrue();
    assertThat(scene.acquired(contender)).as("the long lease").isFalse();
  }

  /** See cases.md, 73, 74: in another system, a release had an unknown outcome. */
  @Test
  @DisplayName("R58 A partitioned node's release takes effect locally, and later in the store")
  default void cutOffReleaseTakesEffectLater() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease lease = scene.held(N1);
    Losses losses = Losses.of(lease);

    scene.cluster().disconnect(N1);
    CompletionStage<Void> released = lease.release();
    boolean alive = lease.checkAlive();
    Throwable failure = scene.awaitFailure("the release", released);
    scene.cluster().reconnect(N1);
    scene.until("the lease is free", () -> !scene.isHeld(N2));

    assertThat(alive).isFalse();
    assertThat(failure).isInstanceOf(LeaseIndeterminateException.class);
    losses.assertNone();
  }
}
