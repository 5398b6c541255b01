package io.leasehold.singleton;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

/** Three periodic singletons with crashes, partitions, overruns, slow claims and clock steps. */
final class TickSimulationTest {

  private static final int TICKS = 30;
  private static final int HALF_HOURS = 5 * 48;

  private static LongStream seeds() {
    Long chosen = Long.getLong("seed");
    return chosen == null ? LongStream.range(0, 8) : LongStream.of(chosen);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT1S", "PT7S", "PT1M", "PT1H", "P1D", "P7D"})
  void noTickStartsTwiceAndTheScheduleRecovers(Duration period) {
    seeds()
        .forEach(seed -> {
          Run run = new Run(period, seed, true);
          assertThat(run.withFaults()).as("seed %s", seed).isNotEmpty().doesNotHaveDuplicates();
          assertThat(run.fivePeriodsAfterRecovery()).as("seed %s", seed).hasSize(5);
          assertThat(run.overlapped).as("overlap with seed %s", seed).isFalse();
          assertThat(run.starts).as("seed %s", seed).doesNotHaveDuplicates();
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT1S", "PT7S", "PT1M", "PT1H", "P1D", "P7D"})
  void ticksRepeatWithoutTheClaim(Duration period) {
    assertThat(
            seeds()
                .mapToObj(seed -> new Run(period, seed, false).withFaults())
                .anyMatch(TickSimulationTest::repeats))
        .isTrue();
  }

  /** Both changes of daylight saving in each zone, with a time that the change skips or repeats. */
  static Stream<Change> changes() {
    return Stream.of("Europe/Berlin", "America/New_York", "America/Santiago", "Australia/Sydney")
        .map(ZoneId::of)
        .flatMap(zone ->
            Stream.of("2026-01-01T00:00:00Z", "2026-07-01T00:00:00Z")
                .map(from -> zone.getRules().nextTransition(Instant.parse(from)))
                .map(change ->
                    new Change(
                        zone,
                        change.getInstant().minus(ofHours(60)),
                        (change.isGap() ? change.getDateTimeBefore() : change.getDateTimeAfter())
                            .toLocalTime()
                            .plusMinutes(15))));
  }

  record Change(ZoneId zone, Instant origin, LocalTime time) {

    Run daily(long seed, boolean claiming) {
      return new Run(
          ofMinutes(30),
          seed,
          claiming,
          origin,
          job -> job.daily(time, zone).shutdownGrace(ofMinutes(5)));
    }

    Run cron(long seed, boolean claiming) {
      CronExpression uneven = CronExpression.parse("0 15,20 0-3,23 * * *");
      return new Run(
          ofMinutes(30),
          seed,
          claiming,
          origin,
          job -> job.calendar(zone, uneven::next).timeout(ofMinutes(20)));
    }
  }

  @ParameterizedTest
  @MethodSource("changes")
  void calendarRepeatsNoTickAndDailyRunsOncePerDay(Change change) {
    for (long seed : seeds().limit(3).toArray()) {
      Run cron = change.cron(seed, true);
      assertThat(cron.withFaults(HALF_HOURS))
          .as("seed %s", seed)
          .hasSizeGreaterThan(20)
          .doesNotHaveDuplicates();
      Run daily = change.daily(seed, true);
      daily.slowClaims = false; // A claim that takes hours skips its tick.
      assertThat(daily.withFaults(HALF_HOURS))
          .map(tick -> LocalDate.ofInstant(tick, change.zone()))
          .as("seed %s", seed)
          .hasSize(5)
          .doesNotHaveDuplicates();
      assertThat(cron.overlapped || daily.overlapped).as("overlap with seed %s", seed).isFalse();
    }
  }

  @ParameterizedTest
  @MethodSource("changes")
  void calendarsRepeatTicksWithoutTheClaim(Change change) {
    assertThat(seeds().anyMatch(seed -> repeats(change.cron(seed, false).withFaults(HALF_HOURS))))
        .isTrue();
    assertThat(seeds().anyMatch(seed -> repeats(change.daily(seed, false).withFaults(HALF_HOURS))))
        .isTrue();
  }

  private static boolean repeats(List<Instant> starts) {
    return starts.stream().distinct().count() < starts.size();
  }

  static final class Run {
    private final VirtualTime time = new VirtualTime();
    private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
    private final InterceptedClaims claims = new InterceptedClaims();
    private final List<Instant> starts = new ArrayList<>();
    private final Map<String, Singleton> singletons = new HashMap<>();
    private final Map<String, Integer> lives = new HashMap<>();
    private final Map<String, Long> clockErrorMillis = new HashMap<>();
    private final SplittableRandom random;
    private final Duration period;
    private final Duration ttl;
    private final List<SingletonContext> active = new ArrayList<>();
    private boolean overlapped;
    private boolean faulty = true;
    private boolean slowClaims = true;
    private final Instant origin;
    private final UnaryOperator<Singleton.Builder> schedule;

    Run(Duration period, long seed, boolean claiming) {
      this(period, seed, claiming, Instant.EPOCH, job -> job.every(period));
    }

    /** Each period has two faults. */
    Run(
        Duration period,
        long seed,
        boolean claiming,
        Instant origin,
        UnaryOperator<Singleton.Builder> schedule) {
      this.origin = origin;
      this.schedule = schedule;
      this.period = period;
      this.ttl = period.toHours() > 3 ? ofMinutes(50) : period.dividedBy(4);
      this.random = new SplittableRandom(seed);
      claims.onAcquire =
          claiming ? this::claimOnAFastClock : (lease, duration) -> completedStage(true);
      List.of("n0", "n1", "n2").forEach(this::boot);
    }

    private CompletionStage<Boolean> claimOnAFastClock(TimedLease lease, Duration duration) {
      return sometimesAfter(slowClaims ? duration.multipliedBy(2) : Duration.ZERO, 20)
          .thenCompose(due -> lease.acquire(duration.multipliedBy(100).dividedBy(111)));
    }

    private void boot(String node) {
      int life = lives.merge(node, 1, Integer::sum);
      Timer untilCrash =
          (delay, task) ->
              time.schedule(
                  delay,
                  () -> {
                    if (lives.get(node) == life) {
                      task.run();
                    }
                  });
      singletons.put(
          node,
          schedule
              .apply(
                  Singleton.builder(
                      claims.on(cluster.node(node)), LeaseSettings.of("job", node, ttl)))
              .timer(untilCrash)
              .random(random)
              .retryInterval(ttl)
              .clock(() ->
                  origin
                      .plusNanos(time.nanos())
                      .plusMillis(clockErrorMillis.getOrDefault(node, 0L)))
              .startAsync(context -> {
                starts.add(context.tickTime());
                overlapped |= active.stream().anyMatch(SingletonContext::isHeld);
                active.add(context);
                return sometimesAfter(period.multipliedBy(2), 5)
                    .thenRun(() -> active.remove(context));
              }));
    }

    private CompletionStage<Void> sometimesAfter(Duration longest, int oneIn) {
      CompletableFuture<Void> due = new CompletableFuture<>();
      within(
          faulty && random.nextInt(oneIn) == 0 ? longest : Duration.ZERO, () -> due.complete(null));
      return due;
    }

    private void within(Duration longest, Runnable action) {
      var _ = time.schedule(ofMillis(random.nextLong(longest.toMillis() + 1)), action);
    }

    List<Instant> withFaults() {
      // Short periods need more ticks to outlast a claim.
      return withFaults(Math.max(TICKS, 200 / period.toSeconds()));
    }

    List<Instant> withFaults(long periods) {
      for (long left = periods; left > 0; left--) {
        within(ttl, this::fault);
        within(period, this::fault);
        time.advance(period);
      }
      return starts;
    }

    private void fault() {
      String node = "n" + random.nextInt(3);
      switch (random.nextInt(4)) {
        case 0 -> {
          cluster.crash(node);
          boot(node);
        }
        case 1 -> {
          cluster.disconnect(node);
          within(ttl.multipliedBy(3), () -> cluster.reconnect(node));
        }
        case 2 -> {
          var _ = singletons.get(node).stepDown(Duration.ZERO);
        }
        default -> clockErrorMillis.put(node, random.nextLong(-30_000, 30_001));
      }
    }

    List<Instant> fivePeriodsAfterRecovery() {
      faulty = false;
      time.advance(period.multipliedBy(4).plusMinutes(5));
      int before = starts.size();
      time.advance(period.multipliedBy(5));
      return starts.subList(before, starts.size());
    }
  }
}
