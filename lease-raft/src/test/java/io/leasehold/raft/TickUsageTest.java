package io.leasehold.raft;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.meters.NodeMeters;
import io.leasehold.raft.simulation.SimulatedLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.core.Limits;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The resources that periodic singletons use, with the real client and the store's real rules. */
final class TickUsageTest {

  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final ClientFixture fixture =
      new ClientFixture(
          Limits.DEFAULT,
          store -> NodeMeters.open(registry, "shop", store, () -> 0, true).holder());

  @ParameterizedTest
  @CsvSource({"PT1M, 1000", "PT5S, 300", "PT1S, 300"})
  void ticksTakeNoLeaseSessionOrMeter(Duration period, int ticks) {
    Singleton job =
        Singleton.builder(
                new SimulatedLeases(fixture.holder), LeaseSettings.of("job", "a", ofMinutes(5)))
            .timer(fixture.time)
            .every(period)
            .startAsync(_ -> completedStage(null));
    fixture.advance(ofMillis(100));
    int meters = registry.getMeters().size();

    for (int tick = 1; tick < ticks; tick++) {
      fixture.advance(period);
      fixture.store.expireDue();
    }

    assertThat(job.statistics().taskStarts()).isEqualTo(ticks);
    assertThat(fixture.result(fixture.holder.inspector().list())).hasSize(1);
    assertThat(fixture.store.table().sessions())
        .filteredOn(it -> it.node().equals("n1"))
        .hasSize(1);
    assertThat(registry.getMeters()).hasSize(meters);
  }
}
