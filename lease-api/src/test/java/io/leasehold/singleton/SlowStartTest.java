package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.servers.Warnings;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A store that is unreachable at the start is reported only if a retry fails too. */
final class SlowStartTest {

  private static final Duration RETRY = Duration.ofMinutes(10);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final AtomicInteger starts = new AtomicInteger();

  enum Recipe {
    SINGLETON,
    PARTITIONS
  }

  @ParameterizedTest
  @EnumSource
  void failedFirstAttemptLogsNoWarning(Recipe recipe) {
    try (Warnings warnings = Warnings.about("slow-start")) {
      failFirstAttempt(recipe, "slow-start");
      cluster.reconnect("a");
      assertThat(starts).as("the first attempt has failed").hasValue(0);
      time.advance(RETRY.multipliedBy(2));

      assertThat(starts).hasValue(1);
      assertThat(warnings.messages()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void failedRetryLogsAWarning(Recipe recipe) {
    try (Warnings warnings = Warnings.about("lasting-outage")) {
      failFirstAttempt(recipe, "lasting-outage");
      time.advance(RETRY.multipliedBy(2));

      assertThat(warnings.messages()).isNotEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void failedFirstAttemptReadsAsANormalStartFromTheLoggersName(Recipe recipe) {
    try (Warnings log = Warnings.about("normal-start")) {
      failFirstAttempt(recipe, "normal-start");

      assertThat(log.allLines())
          .singleElement()
          .satisfies(
              line ->
                  assertThat(line.getMessage())
                      .endsWith("is waiting for the cluster, which may still be starting"),
              line -> assertThat(line.getSourceClassName()).isEqualTo(line.getLoggerName()));
    }
  }

  @Test
  void jobNamesItsNextTickOnceAlsoWithoutTheLease() {
    LeaseProvider leases = cluster.node("a");
    var _ =
        cluster.node("b").lease(LeaseSettings.of("nightly", "b", Duration.ofSeconds(10))).acquire();
    try (Warnings log = Warnings.about("nightly is scheduled")) {
      var _ =
          Singleton.builder(leases, LeaseSettings.of("nightly", "a", Duration.ofSeconds(10)))
              .timer(time)
              .clock(InstantSource.fixed(Instant.parse("2030-01-01T12:00:00Z")))
              .daily(LocalTime.of(3, 0), ZoneId.of("Europe/Paris"))
              .startAsync(_ -> run());
      time.advance(Duration.ofMinutes(1));

      assertThat(log.allLines())
          .extracting(LogRecord::getMessage)
          .containsExactly(
              "Singleton nightly is scheduled; its next tick is at 2030-01-02T02:00:00Z");
    }
  }

  private void failFirstAttempt(Recipe recipe, String name) {
    LeaseProvider leases = cluster.node("a");
    cluster.disconnect("a");
    LeaseSettings settings = LeaseSettings.of(name, "a", Duration.ofSeconds(10));
    var _ =
        switch (recipe) {
          case SINGLETON ->
              Singleton.builder(leases, settings)
                  .timer(time)
                  .retryInterval(RETRY)
                  .startAsync(_ -> run());
          case PARTITIONS ->
              Partitions.builder(leases, settings, 1)
                  .timer(time)
                  .retryInterval(RETRY)
                  .startAsync(_ -> run());
        };
    time.advance(Duration.ofMinutes(1));
  }

  private CompletableFuture<Void> run() {
    starts.incrementAndGet();
    return new CompletableFuture<>();
  }
}
