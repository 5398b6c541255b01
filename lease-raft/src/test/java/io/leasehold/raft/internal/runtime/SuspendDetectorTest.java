package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SuspendDetectorTest {

  private static final Duration BOOTED = Duration.ofHours(30);

  @TempDir Path directory;

  private final VirtualTime time = new VirtualTime();
  private final List<String> reported = new ArrayList<>();
  private Path uptime;
  private SuspendDetector detector;
  private Duration suspended = Duration.ZERO;

  @BeforeEach
  void boot() throws IOException {
    uptime = directory.resolve("uptime");
    setUptime(BOOTED);
  }

  @AfterEach
  void closeFile() {
    detector.close();
    time.advance(Duration.ZERO);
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
        SuspendDetector.begin(
            uptime,
            time,
            time,
            why -> {
              reported.add(why);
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

  private SuspendDetector begin() {
    detector = SuspendDetector.begin(uptime, time, time, reported::add);
    return detector;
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
