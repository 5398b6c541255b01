package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SnapshotScheduleTest {

  private final VirtualTime time = new VirtualTime();
  private final SnapshotSchedule schedule = new SnapshotSchedule(1_000, Duration.ofHours(1), time);

  @Test
  void isDueAtTheLogSizeThreshold() {
    schedule.applied(999);
    assertThat(schedule.isDue()).isFalse();
    schedule.applied(1);
    assertThat(schedule.isDue()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "16777216, 64, 16384",
    "16777216, 1024, 16384",
    "16777216, 4096, 4096",
    "268435456, 64, 262144",
    "4194304, 64, 16384",
    "1048576, 128, 8192",
    "4096, 64, 64"
  })
  void isDueAtTheFirstOfTheByteAndEntryLimits(long logBytes, int entryBytes, int entries) {
    SnapshotSchedule limited = new SnapshotSchedule(logBytes, Duration.ofHours(1), time);
    for (int snapshot = 0; snapshot < 2; snapshot++) {
      for (int i = 1; i < entries; i++) {
        limited.applied(entryBytes);
      }
      assertThat(limited.isDue()).isFalse();
      limited.applied(entryBytes);
      assertThat(limited.isDue()).isTrue();
      limited.begun();
    }
  }

  @Test
  void isDueAfterTheIntervalIfThereAreNewEntries() {
    schedule.applied(1);
    time.advance(Duration.ofMinutes(59));
    assertThat(schedule.isDue()).isFalse();
    time.advance(Duration.ofMinutes(1));
    assertThat(schedule.isDue()).isTrue();
  }

  @Test
  void isNeverDueWithoutNewEntries() {
    time.advance(Duration.ofDays(7));
    assertThat(schedule.isDue()).isFalse();
  }

  @Test
  void startingASnapshotResetsBothThresholds() {
    schedule.applied(1_500);
    time.advance(Duration.ofMinutes(59));
    schedule.begun();

    schedule.applied(999);
    time.advance(Duration.ofMinutes(59));
    assertThat(schedule.isDue()).isFalse();
    schedule.applied(1);
    assertThat(schedule.isDue()).isTrue();
  }

  @Test
  void reportsSnapshotAgeCountAndTotalDuration() {
    time.advance(Duration.ofMinutes(1));
    assertThat(schedule.age()).isEqualTo(Duration.ofMinutes(1));

    for (int i = 0; i < 2; i++) {
      schedule.begun();
      time.advance(Duration.ofSeconds(3));
      schedule.taken();
    }

    assertThat(schedule.age()).isZero();
    assertThat(schedule.sinceStart())
        .isEqualTo(new SnapshotSchedule.Taken(2, Duration.ofSeconds(6)));
    time.advance(Duration.ofSeconds(5));
    schedule.installed();
    assertThat(schedule.age()).isZero();
    assertThat(schedule.sinceStart().count()).isEqualTo(2);
  }
}
