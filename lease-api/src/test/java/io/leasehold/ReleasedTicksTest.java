package io.leasehold;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.time.Ticks;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.Singleton;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The claims of jobs' ticks, as releases 7 (669351e) and 8 (618e7c3) made them. Their store may
 * still have some after a cold upgrade.
 */
final class ReleasedTicksTest {

  private record Claim(Instant at, String name, String owner, Duration duration) {
    static Claim parse(String line) {
      String[] words = line.split(" ", -1);
      return new Claim(
          Instant.parse(words[0]),
          words[1],
          words[2].replace("owner=", ""),
          Duration.parse(words[4]));
    }
  }

  private List<String> fixture(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }

  @Test
  void periodsNumberTheirTicksAsRelease7Did() throws IOException {
    Ticks ticks = null;
    for (String line : fixture("ticks-669351e.txt")) {
      if (line.startsWith("#")) {
        String[] words = line.split(" ", -1);
        ticks = new Ticks("jobs/report", Duration.parse(words[2]), Duration.parse(words[6]));
      } else {
        Claim claim = Claim.parse(line);
        assertThat(ticks.claimName(ticks.at(claim.at()))).isEqualTo(claim.name());
      }
    }
    assertThat(ticks).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ticks-669351e.txt", "calendar-618e7c3.txt"})
  void jobStartsAsANewOneBesideLiveClaims(String file) throws IOException {
    List<Claim> claims =
        fixture(file).stream().filter(it -> !it.startsWith("#")).map(Claim::parse).toList();
    assertThat(claims).isNotEmpty().allMatch(it -> Ticks.isClaim(it.name(), it.owner()));
    VirtualTime time = new VirtualTime();
    Instant start = Instant.parse("2026-01-01T00:00:02.500Z");
    List<Instant> run = new ArrayList<>();
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time)) {
      LeaseProvider leases = cluster.node("n1");
      for (Claim claim : claims) {
        var _ =
            leases.timedLease(claim.name(), claim.owner()).orElseThrow().acquire(claim.duration());
      }

      var _ =
          Singleton.builder(leases, LeaseSettings.of("jobs/report", "a", ofSeconds(10)))
              .every(ofSeconds(1))
              .atLeastOnce()
              .timer(time)
              .clock(() -> start.plusNanos(time.nanos()))
              .startAsync(context -> completedStage(run.add(context.tickTime())));
      time.advance(ofSeconds(1));

      assertThat(run).containsExactly(Instant.parse("2026-01-01T00:00:03Z"));
      assertThat(
              leases
                  .inspector()
                  .listPrefix("jobs/report/tick/", "", 1_000)
                  .toCompletableFuture()
                  .join())
          .extracting(LeaseStatus::name)
          .hasSameElementsAs(claims.stream().map(Claim::name).toList());
    }
  }
}
