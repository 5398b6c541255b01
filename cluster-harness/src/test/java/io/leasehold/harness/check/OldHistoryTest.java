package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A history recorded by b6c38a8 gets the verdict and totals that b6c38a8 printed for it. */
final class OldHistoryTest {

  @Test
  void formatOneIsReadWhole(@TempDir Path directory) throws Exception {
    Path history = directory.resolve("history.jsonl");
    try (InputStream in =
        new GZIPInputStream(getClass().getResourceAsStream("history-1.jsonl.gz"))) {
      Files.copy(in, history);
    }

    Verdict verdict = HistoryChecker.check(history).verdict();

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.totals().calls()).isEqualTo(203);
    assertThat(verdict.totals().samples()).isEqualTo(37_084);
    assertThat(verdict.totals().injectedFaults()).isEqualTo(3);
  }
}
