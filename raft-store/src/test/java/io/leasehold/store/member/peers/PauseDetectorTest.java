package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PauseDetectorTest {

  private final VirtualTime time = new VirtualTime();
  private final PauseDetector pauses = new PauseDetector("n1", time);

  @Test
  void slowRoundsOfTheStartAreNotReportedButALaterPauseIs() {
    try (RecordedLog log = RecordedLog.of(PauseDetector.class)) {
      tickAfter(false, 200, 3_000, 200, 3_000);
      tickAfter(true, 4_000);
      assertThat(log.messages()).isEmpty();
      assertThat(pauses.lasts()).as("peers are not blamed for that time").isZero();

      tickAfter(true, 200);
      tickAfter(false, 5_000);
      assertThat(log.onlyMessage()).contains("stalled for 5 s");
    }
  }

  private void tickAfter(boolean leasesInUse, long... millis) {
    for (long each : millis) {
      time.advance(Duration.ofMillis(each));
      pauses.tick(leasesInUse);
    }
  }
}
