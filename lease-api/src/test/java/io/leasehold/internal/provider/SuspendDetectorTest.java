package io.leasehold.internal.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Subscription;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SuspendDetectorTest {

  private static final Duration BOOTED = Duration.ofHours(30);

  @TempDir Path directory;

  private final VirtualTime time = new VirtualTime();
  private final List<String> reported = new ArrayList<>();
  private Path uptime;
  @AutoClose private Subscription detector;
  private Instant wallClockAtZero = Instant.parse("2027-01-01T00:00:00Z");
  private Duration suspended = Duration.ZERO;

  @BeforeEach
  void boot() throws IOException {
    uptime = directory.resolve("uptime");
    setUptime(BOOTED);
  }

  @Test
  void suspendIsReportedOnceWithinOnePeriod() throws IOException {
    begin();
    advance(Duration.ofSeconds(1));

    suspended = Duration.ofSeconds(7);
    advance(Duration.ofMillis(100));
    assertThat(reported).containsExactly("The machine was suspended for 7000 ms");

    advance(Duration.ofSeconds(2));
    assertThat(reported).hasSize(1);
  }

  @Test
  void clocksAdvancingTogetherReportNoSuspend() throws IOException {
    begin();

    advance(Duration.ofSeconds(10));

    assertThat(reported).isEmpty();
  }

  @Test
  void pauseBetweenTheTwoClockReadingsReportsNoSuspend() throws IOException {
    begin();

    time.advance(Duration.ofSeconds(3));

    assertThat(reported).as("only the monotonic clock advanced").isEmpty();
  }

  @Test
  void temporarilyUnreadableUptimeFileDoesNotStopTheDetector() throws IOException {
    begin();
    Files.writeString(uptime, "soon\n");
    time.advance(Duration.ofMillis(500));
    Files.writeString(uptime, "");
    time.advance(Duration.ofMillis(500));
    assertThat(reported).isEmpty();

    setUptime(BOOTED.plusSeconds(5));
    time.advance(Duration.ofMillis(100));

    assertThat(reported).hasSize(1);
  }

  @Test
  void failedNotificationIsRetriedAtTheNextCheck() throws IOException {
    detector =
        SuspendDetector.start(
            uptime,
            this::wallClock,
            time,
            time,
            suspend -> {
              reported.add(suspend.description());
              if (reported.size() == 1) {
                throw new OutOfMemoryError("no thread left");
              }
            });
    setUptime(BOOTED.plusSeconds(5));

    assertThatThrownBy(() -> time.advance(Duration.ofMillis(100)))
        .isInstanceOf(OutOfMemoryError.class);
    time.advance(Duration.ofMillis(500));

    assertThat(reported).hasSize(2);
  }

  @Test
  void closedDetectorReportsNothing() throws IOException {
    begin().close();

    setUptime(BOOTED.plusSeconds(60));
    time.advance(Duration.ofSeconds(1));

    assertThat(reported).isEmpty();
  }

  @Test
  void stepOfTheWallClockIsIgnoredWhereThereIsAnUptime() throws IOException {
    begin();

    moveWallClock(Duration.ofDays(1));
    advance(Duration.ofSeconds(1));

    assertThat(reported).isEmpty();
  }

  @Test
  void withoutAnUptimeASleepIsReportedOnceWithinOnePeriod() throws IOException {
    beginWithoutUptime();
    time.advance(Duration.ofSeconds(1));

    moveWallClock(Duration.ofSeconds(7));
    time.advance(Duration.ofMillis(100));
    assertThat(reported)
        .containsExactly("The machine slept for 7000 ms, or its clock was set forward");

    time.advance(Duration.ofSeconds(2));
    assertThat(reported).hasSize(1);
  }

  @Test
  void driftAndSmallCorrectionsOfTheWallClockDoNotAddUp() throws IOException {
    beginWithoutUptime();

    for (int i = 0; i < 100; i++) {
      moveWallClock(Duration.ofMillis(400));
      time.advance(Duration.ofSeconds(1));
    }

    assertThat(reported).isEmpty();
  }

  @Test
  void backwardStepIsNoSleepAndDoesNotHideOne() throws IOException {
    beginWithoutUptime();

    moveWallClock(Duration.ofHours(-1));
    time.advance(Duration.ofSeconds(1));
    assertThat(reported).isEmpty();

    moveWallClock(Duration.ofSeconds(7));
    time.advance(Duration.ofMillis(100));
    assertThat(reported).hasSize(1);
  }

  @Test
  void pausesAroundTheReadingOfTheWallClockAreNoSleep() throws IOException {
    Files.delete(uptime);
    VirtualTime clocks = new VirtualTime();
    Iterator<Integer> pauses = List.of(0, 3, 3, 0, 0, 3, 0, 0).iterator();
    InstantSource pausing =
        () -> {
          clocks.advance(Duration.ofSeconds(pauses.next()));
          Instant now = wallClockAtZero.plusNanos(clocks.nanos());
          clocks.advance(Duration.ofSeconds(pauses.next()));
          return now;
        };
    detector =
        SuspendDetector.start(
            uptime, pausing, clocks, time, suspend -> reported.add(suspend.description()));

    time.advance(Duration.ofMillis(300));

    assertThat(pauses).isExhausted();
    assertThat(reported).isEmpty();
  }

  @Test
  void uptimeThatIsUnusableFromTheStartIsReplacedByTheWallClock() throws IOException {
    Files.writeString(uptime, "soon\n");
    begin();

    moveWallClock(Duration.ofSeconds(7));
    time.advance(Duration.ofMillis(100));

    assertThat(reported).hasSize(1);
  }

  private Subscription begin() {
    detector =
        SuspendDetector.start(
            uptime, this::wallClock, time, time, suspend -> reported.add(suspend.description()));
    return detector;
  }

  private void beginWithoutUptime() throws IOException {
    Files.delete(uptime);
    begin();
  }

  private Instant wallClock() {
    return wallClockAtZero.plusNanos(time.nanos());
  }

  private void moveWallClock(Duration step) {
    wallClockAtZero = wallClockAtZero.plus(step);
  }

  /** Advances both clocks in steps of the detector's period. */
  private void advance(Duration duration) throws IOException {
    long endNanos = time.nanos() + duration.toNanos();
    while (time.nanos() < endNanos) {
      setUptime(BOOTED.plus(suspended).plusNanos(time.nanos()).plusMillis(100));
      time.advance(Duration.ofMillis(100));
    }
  }

  private void setUptime(Duration sinceBoot) throws IOException {
    Files.writeString(
        uptime, String.format(Locale.ROOT, "%.2f 4711.11%n", sinceBoot.toNanos() / 1e9));
  }
}
