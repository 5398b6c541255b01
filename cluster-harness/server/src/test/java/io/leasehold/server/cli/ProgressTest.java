package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ProgressTest {
  private final VirtualTime time = new VirtualTime();
  private final StringWriter err = new StringWriter();

  private Progress start(boolean terminal) {
    return new Progress(new PrintWriter(err), terminal, time, "Saving");
  }

  @Test
  void logGetsALineEveryFiveSecondsUntilTheEnd() {
    try (Progress progress = start(false)) {
      time.advance(Duration.ofSeconds(4));
      assertThat(err.toString()).isEmpty();
      time.advance(Duration.ofSeconds(1));
      progress.transferred(1_536, 3 << 20);
      time.advance(Duration.ofSeconds(5));
    }
    time.advance(Duration.ofMinutes(1));

    assertThat(err).hasToString("Saving (5s)\nSaving: 1.5 KiB of 3.0 MiB (10s)\n");
  }

  @Test
  void terminalGetsOneLineThatIsErased() {
    Progress progress = start(true);
    time.advance(Duration.ofSeconds(2));
    progress.close();

    assertThat(err).hasToString("\r\u001b[KSaving (1s)\r\u001b[KSaving (2s)\r\u001b[K");
  }

  @Test
  void quickRequestPrintsNothing() {
    start(true).close();

    assertThat(err.toString()).isEmpty();
  }
}
