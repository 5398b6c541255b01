package io.leasehold.bench.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RowTest {

  @Test
  void growthAndRatiosPairTheRoundsAndSkipFailedOnes() {
    Row ours = row("ours", new double[] {10, 20, 30}, new double[] {100, 100, Double.NaN});
    Row theirs = row("theirs", new double[] {20, 40, 60}, new double[] {400, 200, 600});

    assertThat(Row.table(List.of(ours, theirs), "ours"))
        .contains("| ours | 30 → 300 | 20 → 100 | 7.50 (5.00 to 10.00) | n/a → n/a | n/a |")
        .contains("| 0.50 (0.50 to 0.50) → 0.38 (0.25 to 0.50) | n/a → n/a |");
  }

  private static Row row(String store, double[] usual, double[] large) {
    Row row = new Row(Feature.QUEUE, Via.REMOTE, store, usual.length);
    System.arraycopy(usual, 0, row.usual().millis, 0, usual.length);
    System.arraycopy(large, 0, row.large().millis, 0, large.length);
    return row;
  }
}
