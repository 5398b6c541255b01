package io.leasehold.server.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.text.DurationText;
import io.leasehold.memory.InMemoryCluster;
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
 * Hosts with different releases of {@code run --once-per} repeat no tick only if they make the same
 * claims. Release 7 (669351e) wrote the fixture from {@link #transcript}.
 */
final class ReleasedTickClaimTest {

  private final List<String> lines = new ArrayList<>();

  @Test
  void namesOwnersAndDurationsOfClaimsMatchRelease7() throws IOException {
    try (InputStream fixture = getClass().getResourceAsStream("ticks-669351e.txt")) {
      assertThat(transcript())
          .isEqualTo(new String(fixture.readAllBytes(), UTF_8).lines().toList());
    }
  }

  List<String> transcript() {
    for (String period : List.of("1s", "1m", "7m", "1h", "24h")) {
      for (String started : List.of("2026-01-01T00:00:00Z", "2026-01-01T23:59:59.999Z")) {
        lines.add("# --once-per %s, started at %s".formatted(period, started));
        recordClaim(new TickClaim.Period(DurationText.parseMillis(period), Instant.parse(started)));
      }
    }
    return lines;
  }

  private void recordClaim(TickClaim.Period period) {
    InstantSource clock = InstantSource.fixed(period.started().plusSeconds(2));
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(new VirtualTime())) {
      TickClaim claim =
          new TickClaim(
              RecordedClaims.on(cluster.node("n1"), clock, lines::add),
              LeaseSettings.of("jobs/report", "a", Duration.ofSeconds(10)),
              period,
              clock,
              Runnable::run);
      assertThat(claim.acquire(() -> true)).isCompletedWithValue(true);
    }
  }
}
