package io.leasehold.bench.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ViewsTest {

  private static final String TWO_TABLES =
      """
      A note.

      ### light

      | Store | Wait, ms | Ratio |
      | --- | --: | --: |
      | a | 1.5 |  |

      ### heavy

      | Store   | Wait, ms | Ratio |
      | ------- | --: | --: |
      | a       | 20 | 0.5 |""";

  @Test
  void savedResultIsCurrentOnlyForItsCommandCommitAndMachine(@TempDir Path directory)
      throws IOException {
    Part part = new Part("recipes", "a.Main --b", 0);
    Result written = new Result(part.command(), "c1", "m1", "today", TWO_TABLES);
    written.write(directory, part.name());

    Result read = Result.read(directory, part.name()).orElseThrow();

    assertThat(read).isEqualTo(written);
    assertThat(read.isOf(part, "c1", "m1")).isTrue();
    assertThat(read.isOf(part, "c2", "m1")).isFalse();
    assertThat(read.isOf(part, "c1", "m2")).isFalse();
    assertThat(read.isOf(new Part("recipes", "a.Main", 0), "c1", "m1")).isFalse();
    assertThat(Result.read(directory, "waits")).isEmpty();
  }

  @Test
  void blockGetsTheMergedTablesOfItsPart() {
    Views views = new Views(Map.of("recipes", result("c1", TWO_TABLES)));

    assertThat(Pages.fill("Text\n<!-- results: recipes -->old<!-- end -->\nMore", views::render))
        .isEqualTo(
            """
            Text
            <!-- results: recipes -->

            | Run | Store | Wait, ms | Ratio |
            | --- | --- | --: | --: |
            | `light` | a | 1.5 |  |
            | `heavy` | a | 20 | 0.5 |

            <!-- end -->
            More""");
    assertThatThrownBy(() -> views.render("waits")).hasMessageContaining("No saved result");
  }

  @Test
  void figureStaysInItsSentence() {
    Views views = new Views(Map.of("recipes", result("c1", TWO_TABLES)));

    assertThat(
            Pages.fill("In <!-- results: recipes; a; Wait, ms -->9<!-- end --> ms", views::render))
        .isEqualTo("In <!-- results: recipes; a; Wait, ms -->1.5<!-- end --> ms");
    assertThatThrownBy(() -> views.render("recipes; b; Wait, ms"))
        .hasMessageContaining("No saved figure");
  }

  @Test
  void conditionsNameEachCommitAndMachineWithItsMark() {
    Map<String, Result> results = new LinkedHashMap<>();
    results.put("one", result("c1", TWO_TABLES));
    results.put("two", result("c1", TWO_TABLES));
    assertThat(new Views(results).render("conditions")).isEqualTo("commit `c1`, on m");

    results.put("later", result("c2", TWO_TABLES));
    results.put("elsewhere", new Result("a.Main", "c1", "m2", "today", TWO_TABLES));
    Views views = new Views(results);

    assertThat(views.render("conditions"))
        .isEqualTo(
            "commit `c1`, on m, except those marked <sup>a</sup> (commit `c2`, on m),"
                + " and those marked <sup>b</sup> (commit `c1`, on m2)");
    assertThat(views.render("two; a; Wait, ms")).isEqualTo("1.5");
    assertThat(views.render("later; a; Wait, ms")).isEqualTo("1.5<sup>a</sup>");
    assertThat(views.render("mark elsewhere")).isEqualTo("<sup>b</sup>");
    assertThat(views.render("one later"))
        .contains("| `one` | a | 1.5 |", "| `later` | a<sup>a</sup> | 1.5 |");
  }

  @Test
  void pageNamesOnlyTheCommitsOfItsOwnFigures() {
    Views views =
        new Views(Map.of("shown", result("c1", TWO_TABLES), "other", result("c2", TWO_TABLES)));

    assertThat(
            views.fill(
                "<!-- results: conditions --><!-- end --> <!-- results: shown; a; Wait, ms --><!-- end -->"))
        .contains("-->commit `c1`, on m<!--", "-->1.5<!--");
  }

  @Test
  void summariesMarkTheRowsOfAnotherCommit() {
    String row =
        """
        ### 64 remote callers

        | Store | Cycles/s | Ratio | Acquire p50, ms | p99, ms | CPU, µs each | JIT, % | Failures |
        | leasehold | RATE |  | 1 | 2 | 3 | 4 | 0 |""";
    String fleet =
        """
        | Phase | Took, s | Clients that lost a lease | Least validity left, s | All served after, s |
        | kill n1 | 2.0 | 0 | 3.0 | 3.5 |""";
    Map<String, Result> results = new LinkedHashMap<>();
    results.put("new-cluster", result("c1", "| Store | Acquire p50, ms |\n| leasehold | 13 |"));
    results.put(
        "kill-loopback",
        result("c2", "| Subject | Both acquire, s |\n| current | 1 |\n| etcd | 2 |"));
    results.put("comparison", result("c2", row.replace("RATE", "100")));
    results.put("tls-300", result("c2", fleet));
    Views views = new Views(results);

    assertThat(views.render("headline"))
        .contains("cycles/s<sup>a</sup> | 100 |", "p50, ms | 13 |", "acquire, s<sup>a</sup> | 1 |");
    assertThat(views.render("latency")).contains("callers<sup>a</sup> | 1 /");
    assertThat(views.render("fleets")).contains("`tls-300`<sup>a</sup> | kill n1 |");

    results.put("comparison-short", result("c1", row.replace("RATE", "200")));
    views = new Views(results);

    assertThat(views.render("headline")).contains("cycles/s | 200 |");
    assertThat(views.render("throughput")).contains("callers<sup>a</sup> | 100 |");
  }

  @Test
  void fleetsShowAPhaseBetweenScenariosOnlyIfItHadLosses() {
    String output =
        """
        | Phase | Took, s | Clients that lost a lease | Least validity left, s | All served after, s |
        | --- | --: | --: | --: | --: |
        | settle | 1.0 | 0 | 4.0 |  |
        | kill n1 | 2.0 | 0 | 3.0 | 3.5 |
        | settle | 3.0 | 7 | 0.0 |  |""";

    assertThat(new Views(Map.of("tls-300", result("c1", output))).render("fleets"))
        .contains("| `tls-300` | kill n1 | 2.0 |", "| `tls-300` | settle | 3.0 | 7 |")
        .doesNotContain("1.0");
  }

  private static Result result(String commit, String output) {
    return new Result("a.Main", commit, "m", "today", output);
  }
}
