package io.leasehold.singleton;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.time.Ticks;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.servers.Warnings;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes of a job with crashes, pauses, partitions, slow records and failing tasks. */
final class AtLeastOnceSimulationTest {

  private static final int TICKS = 30;
  private static final Duration TTL = ofSeconds(6);
  private static final Pattern ABANDONED =
      Pattern.compile("abandoned the tick of (\\S+Z)(?: and all others before (\\S+Z))?");

  private static long[] seeds() {
    Long chosen = Long.getLong("seed");
    return chosen == null
        ? LongStream.range(0, Long.getLong("seeds", 12)).toArray()
        : new long[] {chosen};
  }

  @ParameterizedTest
  @CsvSource({"PT10S,false", "PT1M,false", "PT1M,true", "PT5M,false", "PT5M,true"})
  void everyTickIsDoneOrAbandonedWithoutOverlapOrARunAfterItsRecord(
      Duration period, boolean calendar) {
    int retried = 0;
    int abandoned = 0;
    for (long seed : seeds()) {
      try (Run run = new Run(period, calendar, seed, false)) {
        run.withFaults();
        assertThat(run.ticks().filter(tick -> !run.done.contains(tick) && !run.isAbandoned(tick)))
            .as("neither done nor abandoned with seed %s", seed)
            .isEmpty();
        assertThat(run.violations).as("seed %s", seed).isEmpty();
        assertThat(run.done).as("seed %s", seed).containsAll(run.recorded);
        retried += run.starts.size() - Set.copyOf(run.starts).size();
        abandoned += (int) run.ticks().filter(run::isAbandoned).count();
        assertThat(run.startsAfterRecovery())
            .as("seed %s", seed)
            .hasSize(5)
            .doesNotHaveDuplicates();
      }
    }
    assertThat(retried).isPositive();
    assertThat(abandoned).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"PT10S,false", "PT1M,true", "PT5M,false"})
  void stepsOfTheClocksCauseNoRunAfterARecord(Duration period, boolean calendar) {
    for (long seed : seeds()) {
      try (Run run = new Run(period, calendar, seed, true)) {
        run.withFaults();
        assertThat(run.recorded).as("seed %s", seed).isNotEmpty();
        assertThat(run.violations).as("seed %s", seed).isEmpty();
      }
    }
  }

  private static final class Run implements AutoCloseable {
    private final String name = UUID.randomUUID().toString(); // Concurrent tests share the log.
    private final Warnings log = Warnings.about(name);
    private final VirtualTime time = new VirtualTime();
    private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
    private final Map<String, Singleton> singletons = new HashMap<>();
    private final Map<String, Long> clockErrorMillis = new HashMap<>();
    private final Map<SingletonContext, Timer> active = new HashMap<>();
    private final List<Instant> starts = new ArrayList<>();
    private final Set<Instant> done = new HashSet<>();
    private final Set<Instant> recorded = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private final Duration period;
    private final boolean calendar;
    private final boolean clockSteps;
    private final SplittableRandom random;
    private boolean faulty = true;

    Run(Duration period, boolean calendar, long seed, boolean clockSteps) {
      this.period = period;
      this.calendar = calendar;
      this.clockSteps = clockSteps;
      this.random = new SplittableRandom(seed);
      Ticks numbers = new Ticks(name, calendar ? ofSeconds(1) : period, Duration.ZERO);
      String prefix = Ticks.claimPrefix(name);
      var _ =
          cluster
              .node("observer")
              .inspector()
              .watchPrefix(
                  prefix,
                  event ->
                      recorded.add(
                          numbers.timeOf(Long.parseLong(event.name().substring(prefix.length())))));
      List.of("n0", "n1", "n2").forEach(this::boot);
    }

    private void boot(String node) {
      Timer timer = cluster.timer(node);
      InterceptedClaims claims = new InterceptedClaims();
      // The store's clock is fast, and the node can fail before it has sent the record.
      claims.onAcquire =
          (lease, duration) ->
              within(timer, faulty ? ofSeconds(3) : Duration.ZERO)
                  .thenCompose(due -> lease.acquire(duration.multipliedBy(100).dividedBy(111)));
      Singleton.Builder job =
          Singleton.builder(claims.on(cluster.node(node)), LeaseSettings.of(name, node, TTL))
              .atLeastOnce()
              .timeout(period.dividedBy(3))
              .shutdownGrace(ofSeconds(2))
              .timer(timer)
              .random(random)
              .clock(() ->
                  Instant.EPOCH
                      .plusNanos(time.nanos())
                      .plusMillis(clockErrorMillis.getOrDefault(node, 0L)));
      long seconds = period.toSeconds();
      singletons.put(
          node,
          (calendar
                  ? job.calendar(
                      UTC,
                      from ->
                          from.withNano(0)
                              .plusSeconds(seconds - Math.floorMod(from.toEpochSecond(), seconds)))
                  : job.every(period))
              .startAsync(context -> attempt(context, timer)));
    }

    /** An attempt that has lost its lease may go on, but only beside one of another process. */
    private CompletionStage<?> attempt(SingletonContext context, Timer process) {
      Instant tick = context.tickTime();
      starts.add(tick);
      if (recorded.contains(tick)) {
        violations.add(tick + " ran after its record");
      }
      active.forEach((other, itsProcess) -> {
        if (other.isHeld() || itsProcess.equals(process)) {
          violations.add(tick + " overlapped " + other.tickTime());
        }
      });
      active.put(context, process);
      boolean fails = faulty && random.nextInt(3) == 0;
      return within(process, faulty ? period.dividedBy(2) : Duration.ZERO)
          .thenCompose(due -> {
            active.remove(context);
            if (fails) {
              return CompletableFuture.failedStage(new IOException("no database"));
            }
            if (context.checkAlive()) {
              done.add(tick);
            }
            return CompletableFuture.completedStage(null);
          });
    }

    private CompletableFuture<Void> within(Timer timer, Duration longest) {
      CompletableFuture<Void> due = new CompletableFuture<>();
      var _ =
          timer.schedule(
              ofMillis(random.nextLong(longest.toMillis() + 1)), () -> due.complete(null));
      return due;
    }

    private void within(Duration longest, Runnable action) {
      var _ = time.schedule(ofMillis(random.nextLong(longest.toMillis() + 1)), action);
    }

    void withFaults() {
      for (int tick = 0; tick < TICKS; tick++) {
        within(period.dividedBy(4), this::fault);
        within(period, this::fault);
        time.advance(period);
      }
      faulty = false;
      time.advance(period.plusMinutes(1));
    }

    private void fault() {
      String node = "n" + random.nextInt(3);
      switch (random.nextInt(clockSteps ? 6 : 4)) {
        case 0 -> {
          cluster.crash(node);
          boot(node);
        }
        case 1 -> {
          cluster.disconnect(node);
          within(TTL.multipliedBy(3), () -> cluster.reconnect(node));
        }
        case 2 -> {
          cluster.pause(node);
          within(TTL.multipliedBy(3), () -> cluster.resume(node));
        }
        case 3 -> {
          var _ = singletons.get(node).stepDown(Duration.ZERO);
        }
        default -> clockErrorMillis.put(node, random.nextLong(-30_000, 30_001));
      }
    }

    Stream<Instant> ticks() {
      return Stream.iterate(Instant.EPOCH, tick -> tick.plus(period)).limit(TICKS);
    }

    boolean isAbandoned(Instant tick) {
      return log.messages().stream()
          .flatMap(line -> ABANDONED.matcher(line).results())
          .anyMatch(report ->
              report.group(2) == null
                  ? tick.equals(Instant.parse(report.group(1)))
                  : !tick.isBefore(Instant.parse(report.group(1)))
                      && tick.isBefore(Instant.parse(report.group(2))));
    }

    List<Instant> startsAfterRecovery() {
      int before = starts.size();
      time.advance(period.multipliedBy(5));
      return starts.subList(before, starts.size());
    }

    @Override
    public void close() {
      log.close();
    }
  }
}
