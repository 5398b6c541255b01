package io.leasehold.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DurationFormatTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0s, 0s",
    "250, 250ms, 250ms",
    "2940, 2.9s, 3s",
    "3000, 3s, 3s",
    "59960, 1m, 1m",
    "90000, 1m30s, 1m30s",
    "1797100, 29m57s, 29m58s",
    "1799991, 30m, 30m",
    "3601000, 1h1s, 1h1s",
    "86400000, 24h, 24h"
  })
  void durationIsRoundedToAShortReadableForm(long millis, String nearest, String up) {
    Duration duration = Duration.ofMillis(millis);

    assertThat(DurationFormat.rounded(duration)).isEqualTo(nearest);
    assertThat(DurationFormat.roundedUp(duration)).isEqualTo(up);
    assertThat(DurationText.parse(up)).isGreaterThanOrEqualTo(duration);
  }

  @ParameterizedTest
  @CsvSource({"0, 0ms", "250, 250ms", "1500, 1500ms", "3000, 3s", "60000, 1m", "7200000, 2h"})
  void compactFormRoundTrips(long millis, String text) {
    assertThat(DurationFormat.compact(Duration.ofMillis(millis))).isEqualTo(text);
    assertThat(DurationText.parseMillis(text)).isEqualTo(Duration.ofMillis(millis));
  }
}
