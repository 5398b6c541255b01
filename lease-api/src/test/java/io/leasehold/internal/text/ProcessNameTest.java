package io.leasehold.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

final class ProcessNameTest {
  private final RandomGenerator random = new SplittableRandom(1);

  @Test
  void showsTheHostFromTheFirstUsableSource() {
    assertThat(ProcessName.of("kernel\n", Map.of("HOSTNAME", "pod-7"), 42, random))
        .matches("pod-7-42-[0-9a-f]{12}");
    assertThat(ProcessName.of("kernel\n", Map.of("HOSTNAME", "a b"), 42, random))
        .startsWith("kernel-42-");
    assertThat(ProcessName.of("", Map.of("COMPUTERNAME", "PC"), 42, random)).startsWith("PC-42-");
    assertThat(ProcessName.of("", Map.of(), 42, random)).startsWith("process-42-");
  }

  @Test
  void differsForTheSameHostAndProcessId() {
    assertThat(ProcessName.of("host", Map.of(), 1, random))
        .isNotEqualTo(ProcessName.of("host", Map.of(), 1, random));
  }

  @Test
  void longHostIsShortened() {
    assertThat(ProcessName.of("h".repeat(253), Map.of(), Long.MAX_VALUE, random))
        .hasSizeLessThanOrEqualTo(100);
  }
}
