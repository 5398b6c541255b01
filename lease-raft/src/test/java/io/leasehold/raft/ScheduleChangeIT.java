package io.leasehold.raft;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.time.Ticks;
import io.leasehold.singleton.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Raft store's listing of claims tells a job's own schedule from another. */
final class ScheduleChangeIT {

  private static final Instant ONE = Instant.parse("2026-01-01T01:00:00Z");

  private final AtomicReference<Instant> clock = new AtomicReference<>(ONE);
  private final List<Instant> ticks = new CopyOnWriteArrayList<>();

  @Test
  void failoverRunsItsLateTickAndAChangedScheduleDoesNotRepeatIt(@TempDir Path directory) {
    Instant two = ONE.plus(ofHours(1));
    try (LeaseProvider leases = RaftLeases.startSingleNode(directory)) {
      runUntilTick(leases, ofHours(1), ONE);
      clock.set(two.plus(ofMinutes(10)));
      runUntilTick(leases, ofHours(1), two);

      Ticks halfHourly = new Ticks("report", ofMinutes(30), Duration.ZERO);
      String claim = halfHourly.claimName(halfHourly.at(two));
      try (Singleton changed = start(leases, ofMinutes(30))) {
        await()
            .atMost(ofMinutes(1))
            .until(() -> leases.inspector().find(claim).toCompletableFuture().join().isPresent());
        clock.set(two.plus(ofMinutes(30)));
        await().atMost(ofMinutes(1)).until(() -> ticks.contains(clock.get()));
        assertThat(changed.statistics().failing()).isFalse();
      }
    }

    assertThat(ticks).containsExactly(ONE, two, clock.get());
  }

  private void runUntilTick(LeaseProvider leases, Duration period, Instant tick) {
    Singleton job = start(leases, period);
    await().atMost(ofMinutes(1)).until(() -> ticks.contains(tick));
    job.close();
  }

  private Singleton start(LeaseProvider leases, Duration period) {
    return Singleton.builder(leases, LeaseSettings.of("report", "a", Duration.ofSeconds(15)))
        .every(period)
        .clock(clock::get)
        .startAsync(context -> CompletableFuture.completedStage(ticks.add(context.tickTime())));
  }
}
