package io.leasehold.bench.compare;

import static java.lang.Double.POSITIVE_INFINITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.bench.compare.RecipeRow.Arrival;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class RecipeComparisonTest {

  @Test
  void callsThatWereNotGrantedCountInThePercentiles() throws IOException {
    assertThat(table(RecipeRow.READ_WRITE, call -> call.at() < 9 ? 10 : POSITIVE_INFINITY))
        .contains("| 5010 | 501 | 10.0 (10.0 to 10.0) | 3,000.0 (");
  }

  @Test
  void overloadPhasesCountCallsByTheirArrival() throws IOException {
    String table =
        table(
            RecipeRow.SEMAPHORE_OVERLOAD,
            call -> call.at() < 4 || call.at() > 10 ? 2_999 : POSITIVE_INFINITY);

    assertThat(table.replaceAll(" \\(.*?\\)", ""))
        .contains("| 7500 | 4200 | 100.0 | 20.0 | 60.0 | 100.0 | 2.0 |");
  }

  private static String table(RecipeRow row, Function<Arrival, Double> wait) throws IOException {
    var sent = new RecipeCalls.Outcome(row.arrivals().stream().map(wait).toList(), List.of());
    var received =
        Worker.JSON.readValue(Worker.JSON.writeValueAsString(sent), RecipeCalls.Outcome.class);
    RecipeRound round = new RecipeRound(row.arrivals(), received, new CpuTime(20, 5));
    return RecipeComparison.table(row, Map.of("store", List.of(round)));
  }
}
