package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

final class CalendarTest extends JobTestBase {

  private static final UnaryOperator<ZonedDateTime> MINUTELY =
      CronExpression.parse("0 * * * * *")::next;

  private final List<String> ticks = new ArrayList<>();

  private Singleton record(Singleton.Builder builder) {
    Singleton singleton =
        builder.startAsync(context -> completedStage(ticks.add(context.tickTime().toString())));
    time.runDue();
    return singleton;
  }

  private Singleton.Builder calendar(UnaryOperator<ZonedDateTime> next) {
    return builder("a").calendar(ZoneOffset.UTC, next);
  }

  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin, 02:30, 2026-03-28, 2026-03-29T01:30:00Z, 2026-03-30T00:30:00Z",
    "Europe/Berlin, 02:30:00.5, 2026-10-24, 2026-10-25T00:30:00Z, 2026-10-26T01:30:00Z",
    "Australia/Lord_Howe, 01:45, 2026-04-04, 2026-04-04T14:45:00Z, 2026-04-05T15:15:00Z",
    "America/Nuuk, 23:30, 2026-03-28, 2026-03-29T01:30:00Z, 2026-03-30T00:30:00Z"
  })
  void dailyRunsOnceAtASkippedOrRepeatedTime(
      ZoneId zone, LocalTime at, String day, String first, String second) {
    ttl = ofHours(1);
    origin = Instant.parse(day + "T12:00:00Z");
    record(builder("a").daily(at, zone));
    time.advance(ofDays(2));

    assertThat(ticks).containsExactly(first, second);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void weekdaysInParisAreKnownWithoutTheLease() {
    ttl = ofHours(1);
    origin = Instant.parse("2027-01-01T00:00:00Z"); // a Friday
    CronExpression cron = CronExpression.parse("0 0 3 * * MON-FRI");
    Singleton holder = record(builder("a").calendar(ZoneId.of("Europe/Paris"), cron::next));
    Singleton other = record(builder("b").calendar(ZoneId.of("Europe/Paris"), cron::next));
    cluster.disconnect("b");
    time.advance(ofHours(74));

    assertThat(ticks).containsExactly("2027-01-01T02:00:00Z", "2027-01-04T02:00:00Z");

    assertThat(holder.statistics().lastSuccess()).hasValue(Instant.parse("2027-01-04T02:00:00Z"));
    assertThat(other.statistics().lastSuccess()).isEmpty();
    assertThat(other.statistics().nextTick()).hasValue(Instant.parse("2027-01-05T02:00:00Z"));
    other.close();
    assertThat(other.statistics().nextTick()).isEmpty();
  }

  @Test
  void functionIsCalledOncePerTickAndItsFractionsAreDropped() {
    AtomicInteger calls = new AtomicInteger();
    record(
        calendar(from -> {
          calls.incrementAndGet();
          return MINUTELY.apply(from).plusNanos(5);
        }));
    calls.set(0);
    time.advance(ofMinutes(10));

    assertThat(calls).hasValue(10);
    assertThat(ticks).hasSize(11).endsWith("1970-01-01T00:10:00Z");
  }

  @Test
  void laterFractionOfTheSameSecondIsNoSecondTick() {
    record(calendar(from -> MINUTELY.apply(from.minusNanos(500)).plusNanos(500)));
    time.advance(ofMinutes(1));

    assertThat(ticks).containsExactly("1970-01-01T00:00:00Z", "1970-01-01T00:01:00Z");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void throwingFunctionIsFailingUntilItRecovers(boolean fromTheStart) {
    AtomicBoolean broken = new AtomicBoolean(fromTheStart);
    Singleton singleton =
        record(
            calendar(from -> {
              if (broken.get()) {
                throw new IllegalArgumentException("no holidays");
              }
              return MINUTELY.apply(from);
            }));
    broken.set(true);
    time.advance(ofMinutes(2)); // Two ticks may be known already.
    ticks.clear();
    time.advance(ofMinutes(1));
    assertThat(singleton.statistics().failing()).isTrue();
    assertThat(log.onlyMessage()).contains("its calendar fails");
    assertThat(log.levels()).containsExactly(Level.SEVERE);

    broken.set(false);
    time.advance(ofSeconds(1));
    assertThat(singleton.statistics().failing()).isFalse();
    assertThat(ticks).containsExactly("1970-01-01T00:03:00Z");
  }

  @Test
  void functionThatThrowsForOneTickLosesNone() {
    record(
        calendar(from -> {
          if (from.toEpochSecond() == 180) {
            throw new IllegalStateException("no holidays");
          }
          return MINUTELY.apply(from);
        }));
    time.advance(ofMinutes(5));

    assertThat(ticks).hasSize(6).doesNotHaveDuplicates();
    assertThat(log.onlyMessage()).contains("its calendar fails");
  }

  @Test
  void nullEndsTheScheduleAfterItsLastTick() {
    Singleton singleton =
        record(calendar(from -> from.toEpochSecond() < 120 ? MINUTELY.apply(from) : null));
    time.advance(ofHours(2));

    assertThat(ticks).hasSize(3);
    assertThat(log.onlyMessage()).contains("no tick after 1970-01-01T00:02:00Z");
    assertThat(singleton.statistics().nextTick()).isEmpty();
    assertThat(singleton.statistics().failing()).isFalse();
  }

  @Test
  void clockThatIsSetBackRepeatsNoTick() {
    Singleton singleton = record(calendar(MINUTELY));
    time.advance(ofMinutes(10));
    origin = origin.minusSeconds(600);
    time.advance(ofMinutes(5));
    assertThat(singleton.statistics().failing()).isTrue();

    time.advance(ofMinutes(6));
    assertThat(ticks).hasSize(12).doesNotHaveDuplicates();
    assertThat(singleton.statistics().failing()).isFalse();
  }

  @Test
  void badCalendarIsRejectedBeforeTheStart() {
    assertThatThrownBy(() -> start(calendar(CronExpression.parse("0 0 0 30 2 *")::next)))
        .hasMessageContaining("has no next time");
    assertThatThrownBy(() -> start(calendar(from -> from)))
        .hasMessageContaining("does not advance");
    assertThatThrownBy(() -> start(calendar(from -> from.withHour(3))))
        .hasMessageContaining("does not advance");
  }

  @Test
  void onlyAPeriodReplacesAPeriod() {
    assertThatThrownBy(() -> calendar(MINUTELY).every(ofHours(1)))
        .hasMessageContaining("already has a schedule");
    assertThatThrownBy(() -> everyMinute("a").daily(LocalTime.NOON, ZoneOffset.UTC))
        .hasMessageContaining("already has a schedule");
    assertThat(record(everyMinute("a").every(ofHours(1))).statistics().nextTick())
        .hasValue(Instant.ofEpochSecond(3_600));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 3_599, 3_600, 86_400, 1_000_000_000})
  void restartAfterTheLastTimeWarnsAndRepeatsNoTick(long secondsLater) {
    ttl = ofHours(1);
    origin = Instant.parse("2027-01-01T00:00:00Z");
    ZonedDateTime last = origin.plusSeconds(1).atZone(ZoneOffset.UTC);
    UnaryOperator<ZonedDateTime> once = from -> from.isBefore(last) ? last : null;
    Singleton first = record(calendar(once));
    time.advance(ofSeconds(1));
    first.close();
    origin = origin.plusSeconds(secondsLater);

    Singleton restarted = record(calendar(once));
    time.advance(ofHours(2));

    assertThat(ticks).hasSize(1);
    assertThat(log.messages()).hasSize(2).allMatch(line -> line.contains("calendar has ended"));
    assertThat(restarted.statistics().nextTick()).isEmpty();
    assertThat(restarted.statistics().failing()).isFalse();
  }

  @Test
  void endedCalendarThatKnowsOnlyOneYearStarts() {
    origin = Instant.parse("2027-02-01T00:00:00Z");
    record(calendar(from -> from.getYear() == 2026 ? MINUTELY.apply(from) : null));

    assertThat(log.onlyMessage()).contains("calendar has ended");
  }
}
