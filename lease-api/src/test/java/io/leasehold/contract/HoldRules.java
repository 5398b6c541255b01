package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for renewal in the absence of faults. */
public interface HoldRules {

  Scene scene();

  /**
   * Returns how long to hold the lease, as a multiple of its TTL, so that it is renewed several
   * times.
   */
  private static double manyTtls(Scene scene) {
    return Math.max(2, scene.cluster().rounds() / 25.0);
  }

  /** See cases.md, 52: in another system, with default settings the lock was lost every TTL. */
  @Test
  @DisplayName("R45 A hold is renewed, with the same token, while its node runs")
  default void holdIsRenewed() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    long token = scene.token(lease);
    Losses losses = Losses.of(lease);

    scene.always(scene.ttls(manyTtls(scene)), "the lease is held", lease::checkAlive);

    assertThat(lease.fencingToken()).hasValue(token);
    assertThat(scene.acquired(scene.lease(N2))).isFalse();
    losses.assertNone();
  }

  /** See cases.md, 43: in another system, a lock reacquired after a loss was not renewed. */
  @Test
  @DisplayName("R46 A lease acquired after a loss is renewed too")
  default void holdAfterALossIsRenewed() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    long first = scene.token(lease);

    scene.revoke(N2, lease);
    scene.until("the lease is acquired again", () -> scene.acquired(lease));
    long second = scene.token(lease);
    scene.always(scene.ttls(1.5), "the lease is held", lease::checkAlive);

    assertThat(second).isGreaterThan(first);
    assertThat(lease.fencingToken()).hasValue(second);
  }

  @Test
  @DisplayName("R47 The remaining time of a hold is positive and below its TTL")
  default void remainingIsWithinTheTtl() {
    Scene scene = scene();
    Lease lease = scene.held(N1);

    scene.always(
        scene.ttl(),
        "some of the ttl remains",
        () -> {
          long remaining = lease.remaining().toNanos();
          return remaining > 0 && remaining < scene.ttl().toNanos();
        });
  }

  /** One renewal, sent at the shortest interval, covers all leases of a node. */
  @Test
  @DisplayName("R48 A node renews leases with different TTLs and intervals")
  default void leasesOfDifferentTtlsAreKept() {
    Scene scene = scene();
    LeaseSettings base = scene.settings(N1);
    List<Lease> leases =
        IntStream.range(1, 6)
            .mapToObj(i ->
                base.withName(scene.name() + "/" + i)
                    .withTtl(scene.ttls(i))
                    .withRenewalInterval(scene.ttls(i).dividedBy(2)))
            .map(settings -> scene.cluster().node(N1).lease(settings))
            .toList();
    leases.forEach(scene::hold);

    scene.always(
        scene.ttls(1.5), "all leases are held", () -> leases.stream().allMatch(Lease::checkAlive));

    scene.release(leases.getFirst());
    assertThat(leases.subList(1, 5)).allMatch(Lease::checkAlive);
  }
}
