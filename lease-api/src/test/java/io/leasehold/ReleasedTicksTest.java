package io.leasehold;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.Singleton;
import io.leasehold.testing.RecordedClaims;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Instances of different releases repeat no tick only if they make the same claims. Release 7
 * (669351e) wrote the fixture from {@link #transcript}.
 */
final class ReleasedTicksTest {

  /** Just after a tick of most schedules, so that their first claim is late. */
  private static final Instant START = Instant.parse("2026-01-01T00:00:00.250Z");

  private final List<String> lines = new ArrayList<>();

  @Test
  void namesOwnersAndDurationsOfClaimsMatchRelease7() throws IOException {
    try (InputStream fixture = getClass().getResourceAsStream("ticks-669351e.txt")) {
      assertThat(transcript())
          .isEqualTo(new String(fixture.readAllBytes(), UTF_8).lines().toList());
    }
  }

  List<String> transcript() {
    for (Duration period :
        List.of(ofSeconds(1), ofMillis(1_500), ofMinutes(7), ofHours(1), ofDays(1), ofDays(7))) {
      recordClaims(period, Duration.ZERO);
      recordClaims(period, period.dividedBy(4));
    }
    return lines;
  }

  private void recordClaims(Duration period, Duration offset) {
    lines.add("# every %s with the offset %s".formatted(period, offset));
    VirtualTime time = new VirtualTime();
    InstantSource clock = () -> START.plusNanos(time.nanos());
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time)) {
      LeaseProvider leases = RecordedClaims.on(cluster.node("n1"), clock, lines::add);
      var unused =
          Singleton.builder(leases, LeaseSettings.of("jobs/report", "a", ofHours(1)))
              .timer(time)
              .clock(clock)
              .every(period, offset)
              .startAsync(context -> completedStage(null));
      time.advance(period.multipliedBy(2));
    }
  }
}
