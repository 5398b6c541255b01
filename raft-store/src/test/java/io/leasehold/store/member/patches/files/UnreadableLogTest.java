package io.leasehold.store.member.patches.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Distinguishing transient log read errors from those that stop the member. */
final class UnreadableLogTest {

  @ParameterizedTest(name = "{0} failures, {1} ms apart: {2} reported")
  @CsvSource({
    "1, 0, 0",
    "300, 10, 0",
    "301, 10, 1",
    "4, 1000, 1",
    "9, 1001, 0",
    "10, 1001, 1",
    "10, 60000, 1",
    "100, 60001, 0"
  })
  void onlyPersistentReadFailuresAreFatal(int failures, int apartMillis, int expected) {
    VirtualTime time = new VirtualTime();
    List<Throwable> reported = new ArrayList<>();
    UnreadableLog log = new UnreadableLog(time, reported::add);
    time.advance(Duration.ofHours(1));

    for (int i = 0; i < failures; i++) {
      log.readFailed(new IOException("damaged"));
      time.advance(Duration.ofMillis(apartMillis));
    }

    assertThat(reported).hasSize(expected);
  }
}
