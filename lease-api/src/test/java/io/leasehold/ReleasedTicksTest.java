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
import io.leasehold.singleton.InterceptedStore;
import io.leasehold.singleton.Singleton;
import io.leasehold.testing.RecordedClaims;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Instances of different releases repeat no tick only if they make the same claims. Release 7
 * (669351e) wrote its fixture from {@link #transcript}, and release 8 (618e7c3) from {@link
 * #calendarTranscript}.
 */
final class ReleasedTicksTest {

  /** Just after a tick of most schedules, so that their first claim is late. */
  private static final Instant START = Instant.parse("2026-01-01T00:00:00.250Z");

  private final List<String> lines = new ArrayList<>();

  @Test
  void namesOwnersAndDurationsOfClaimsMatchRelease7() throws IOException {
    assertThat(transcript()).isEqualTo(fixture("ticks-669351e.txt"));
  }

  @Test
  void claimsOfCalendarsMatchRelease8AndLastAtLeastAsLong() throws IOException {
    assertThat(calendarTranscript())
        .zipSatisfy(fixture("calendar-618e7c3.txt"), ReleasedTicksTest::assertCovers);
  }

  private static void assertCovers(String line, String released) {
    String[] parts = line.split(" acquire ", -1);
    String[] releasedParts = released.split(" acquire ", -1);
    assertThat(parts).hasSameSizeAs(releasedParts).startsWith(releasedParts[0]);
    if (parts.length > 1) {
      assertThat(Duration.parse(parts[1])).isGreaterThanOrEqualTo(Duration.parse(releasedParts[1]));
    }
  }

  private List<String> fixture(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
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
    recordClaims(START, period.multipliedBy(2), job -> job.every(period, offset));
  }

  List<String> calendarTranscript() {
    recordDaily("00:00", "UTC", START);
    recordDaily("09:15:30.500", "Asia/Kathmandu", START);
    // Daylight saving time skips 02:30 in March, and repeats it in October.
    recordDaily("02:30", "Europe/Berlin", Instant.parse("2026-03-28T00:00:00Z"));
    recordDaily("02:30", "Europe/Berlin", Instant.parse("2026-10-24T00:00:00Z"));
    recordCalendar("each second", ofSeconds(2), from -> from.withNano(0).plusSeconds(1));
    recordCalendar(
        "minutes 0 and 1 of each hour",
        ofHours(2),
        from -> from.truncatedTo(ChronoUnit.HOURS).plusMinutes(from.getMinute() == 0 ? 1 : 60));
    recordCalendar(
        "Fridays",
        ofDays(9),
        from -> from.truncatedTo(ChronoUnit.DAYS).with(TemporalAdjusters.next(DayOfWeek.FRIDAY)));
    ZonedDateTime last = START.plusSeconds(90).atZone(ZoneOffset.UTC);
    recordCalendar("one time", ofHours(1), from -> from.isBefore(last) ? last : null);
    return lines;
  }

  private void recordDaily(String time, String zone, Instant start) {
    lines.add("# daily at %s in %s".formatted(time, zone));
    recordClaims(start, ofDays(3), job -> job.daily(LocalTime.parse(time), ZoneId.of(zone)));
  }

  private void recordCalendar(String title, Duration length, UnaryOperator<ZonedDateTime> next) {
    lines.add("# calendar of " + title);
    recordClaims(START, length, job -> job.calendar(ZoneOffset.UTC, next));
  }

  private void recordClaims(
      Instant start, Duration length, UnaryOperator<Singleton.Builder> schedule) {
    VirtualTime time = new VirtualTime();
    InstantSource clock = () -> start.plusNanos(time.nanos());
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time)) {
      LeaseProvider leases =
          RecordedClaims.on(InterceptedStore.beforeUpgrade(cluster.node("n1")), clock, lines::add);
      var _ =
          schedule
              .apply(Singleton.builder(leases, LeaseSettings.of("jobs/report", "a", ofHours(1))))
              .timer(time)
              .clock(clock)
              .startAsync(_ -> completedStage(null));
      time.advance(length);
    }
  }
}
