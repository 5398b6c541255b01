package io.leasehold.store.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.config.BootstrapSetting.Until;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class BootstrapSettingTest {

  @ParameterizedTest
  @CsvSource({
    "2026-03-31, 1970-01-01T00:00:00Z, more than 7 days ahead",
    "2026-03-31, 2026-03-23T23:59:59Z, more than 7 days ahead",
    "2026-03-31, 2026-03-24T00:00:00Z, permitted",
    "2026-03-31, 2026-04-01T11:59:59Z, permitted",
    "2026-03-31, 2026-04-01T12:00:00Z, 2026-03-31 has passed",
    "+999999999-12-31, 2026-03-31T00:00:00Z, more than 7 days ahead",
    "-999999999-01-01, 2026-03-31T00:00:00Z, has passed"
  })
  void dateHoldsFromAWeekBeforeUntilItHasEndedEverywhere(LocalDate date, Instant now, String why) {
    assertThat(new Until(date).refusal(false, now).orElse("permitted")).endsWith(why);
    assertThat(new Until(date).refusal(true, now).orElse("permitted")).endsWith(why);
  }

  @Test
  void localDateOfEveryZoneHoldsAndTheAdvisedOneForTwelveHours() {
    for (int hour = 0; hour < 24; hour++) {
      Instant now = Instant.parse("2026-03-31T00:59:59Z").plus(Duration.ofHours(hour));
      for (int offset = -12; offset <= 14; offset++) {
        LocalDate local = LocalDate.ofInstant(now, ZoneOffset.ofHours(offset));
        assertThat(new Until(local).refusal(false, now)).as("%s at %s", local, now).isEmpty();
      }
      Instant later = now.plus(Duration.ofHours(12));
      assertThat(new Until(BootstrapSetting.today(now)).refusal(false, later)).isEmpty();
    }
  }
}
