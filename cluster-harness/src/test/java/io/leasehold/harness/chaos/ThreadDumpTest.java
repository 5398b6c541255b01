package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ThreadDumpTest {

  private final ThreadDump dump = new ThreadDump();

  @Test
  void endsBeforeTheHeapSummary() {
    List.of("\"main\"", "Found 1 deadlock.", "Heap", " eden space").forEach(dump::add);

    assertThat(dump.await(Duration.ZERO)).isEqualTo("\"main\"\nFound 1 deadlock.\n");
  }

  @Test
  void timeoutKeepsTheLinesSoFar() {
    assertThat(dump.await(Duration.ZERO)).isEmpty();

    dump.add("\"main\"");

    assertThat(dump.await(Duration.ZERO)).isEqualTo("\"main\"\n(truncated)\n");
  }

  @Test
  void longDumpIsTruncated() {
    Collections.nCopies(5, "x".repeat(ThreadDump.LENGTH_MAX / 3)).forEach(dump::add);
    dump.add("Heap");

    assertThat(dump.await(Duration.ZERO))
        .hasSizeLessThan(ThreadDump.LENGTH_MAX)
        .endsWith("(truncated)\n");
  }
}
