package io.leasehold.singleton;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.time.Ticks;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that follows a holder of release 16, which has run it on claims at a closed gate. */
final class ClosedGateHandOverTest extends DeployedJobBase {

  private final InterceptedStore store = new InterceptedStore();

  @Override
  LeaseProvider provider(String node) {
    return store.on(cluster.node(node));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void repeatsNoTickOfItsPredecessor(boolean atLeastOnce) {
    store.upgraded = false;
    LeaseProvider old = cluster.node("old");
    Lease holder = old.lease(LeaseSettings.of(name, "old", ttl).withValue("job"));
    assertThat(holder.acquire()).isCompletedWithValue(true);
    time.advance(ofMinutes(30));
    deploy("a", atLeastOnce, HOURLY);
    for (int hour = 1; hour <= 3; hour++) {
      time.advance(ofHours(1));
      var claim = old.timedLease(name + "/tick/" + hour, Ticks.claimOwner("old")).orElseThrow();
      assertThat(claim.acquire(ofHours(2))).isCompletedWithValue(true);
    }

    store.upgraded = true;
    assertThat(holder.release()).isCompleted();
    time.advance(ofHours(1));

    assertThat(ticks).containsExactly(ofHours(4).toMinutes());
  }
}
