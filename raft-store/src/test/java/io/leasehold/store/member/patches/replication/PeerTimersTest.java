package io.leasehold.store.member.patches.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerTimersTest {

  private final PeerTimers timers = new PeerTimers();

  @Test
  void mostDistantVoterDecidesUntilItIsRemoved() {
    record("near", 30, 1);
    record("far", 150, 1);
    assertThat(timers.roundTrip()).hasMillis(150);

    timers.retain(List.of("near"));

    assertThat(timers.roundTrip()).hasMillis(30);
  }

  @Test
  void slowResponsesCountOnlyOnceTheyPersist() {
    record("n2", 1, 1);
    record("n2", 200, PeerTimers.SAMPLES - 1);
    assertThat(timers.roundTrip()).hasMillis(1);
    assertThat(timers.isMeasured("n2")).isTrue();

    record("n2", 200, 1);

    assertThat(timers.roundTrip()).hasMillis(200);
  }

  @Test
  void timeoutsStayWithinTheirBounds() {
    assertThat(timeouts()).containsExactly(50L, 100L, 120L, 300L, 1_000L);

    record("n2", 60_000, 1);

    assertThat(timeouts()).containsExactly(650L, 700L, 1_020L, 900L, 2_200L);
  }

  private List<Long> timeouts() {
    return List.of(
        timers.lastEntryRequest().toMillis(),
        timers.leaderProbe().toMillis(),
        timers.turn().toMillis(),
        timers.portProbe().toMillis(),
        timers.response().toMillis());
  }

  private void record(String voter, int millis, int times) {
    for (int i = 0; i < times; i++) {
      timers.record(voter, Duration.ofMillis(millis));
    }
  }
}
