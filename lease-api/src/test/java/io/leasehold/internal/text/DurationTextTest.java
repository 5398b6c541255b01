package io.leasehold.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DurationTextTest {

  @ParameterizedTest
  @CsvSource({
    "PT0S, 0 ms",
    "PT0.25S, 250 ms",
    "PT1.5S, 1500 ms",
    "PT5S, 5 s",
    "PT90S, 90 s",
    "PT10M, 10 min",
    "PT24H, 24 h",
    "PT-0.25S, -250 ms",
    "PT0.0000015S, 0.0015 ms",
    "PT2562047788015215H30M7S, 9223372036854775807 s"
  })
  void formatsExactlyInTheLargestUnit(Duration duration, String text) {
    assertThat(DurationText.of(duration)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({
    "0, PT0S",
    "10S, PT10S",
    "pt10s, PT10S",
    "' 10 s ', PT10S",
    "1.5s, PT1.5S",
    ".5h, PT30M",
    "1m30s, PT90S",
    "1 MIN 30 SEC, PT90S",
    "2 days, PT48H",
    "P1DT1H, PT25H",
    "1ms2us3ns, PT0.001002003S"
  })
  void parsesCommonNotations(String text, Duration expected) {
    assertThat(DurationText.parse(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "10",
        "1m30",
        "1m30m",
        "1s1m",
        "1,500s",
        "1 500ms",
        "-1s",
        "PT-1S",
        "P1M",
        "1 month",
        "1e9s",
        "0.1ns",
        "9223372036854775808s"
      })
  void rejectsAmbiguousOrInexactText(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DurationText.parse(text))
        .withMessageStartingWith("must be")
        .withMessageContaining('"' + text + '"');
  }

  @Test
  void parsesItsOwnOutput() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      Duration duration =
          Duration.ofSeconds(
              random.nextLong() >>> random.nextInt(1, 64),
              random.nextBoolean() ? 0 : random.nextInt(1_000_000_000));
      assertThat(DurationText.parse(DurationText.of(duration))).isEqualTo(duration);
      assertThat(DurationText.parse(duration.toString())).isEqualTo(duration);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0s, 0",
    "0, 0",
    "10S, 10000",
    "PT10S, 10000",
    "10 s, 10000",
    "1.5s, 1500",
    "1m30s, 90000",
    "250ms, 250",
    "3s, 3000",
    "1m, 60000",
    "24h, 86400000",
    "8784h, 31622400000"
  })
  void parsesWholeMilliseconds(String text, long millis) {
    assertThat(DurationText.parseMillis(text)).isEqualTo(Duration.ofMillis(millis));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "3",
        "s",
        "-3s",
        "+3s",
        "0.5ms",
        "٣s",
        "8785h",
        "999999999999h",
        "9999999999999ms",
        "99999999999999999999s",
        "3\ns"
      })
  void invalidMillisecondsAreRejectedInOneLine(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DurationText.parseMillis(text))
        .withMessageNotContaining("\n")
        .withMessageStartingWith("must be");
  }
}
