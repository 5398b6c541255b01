package io.leasehold.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RangesTest {

  @Test
  void consecutiveNumbersFormOneRange() {
    assertThat(Ranges.of(List.of())).isEmpty();
    assertThat(Ranges.of(List.of(0, 1, 2, 7, 999, 1000))).isEqualTo("0-2, 7, 999-1000");
  }

  @Test
  void longListIsTruncatedAndEndsWithTheCountOfOmittedItems() {
    List<Integer> even = IntStream.range(0, 100).map(it -> 2 * it).boxed().toList();

    assertThat(Ranges.of(even.subList(0, 16))).endsWith("28, 30");
    assertThat(Ranges.of(even)).endsWith("28, 30 and 84 more");
  }
}
