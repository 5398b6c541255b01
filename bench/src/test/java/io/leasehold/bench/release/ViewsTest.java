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
      | a       | 20 | 0.5 |\
      """;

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
  void featuresShowLargeTimesAndTheGreatestOfOurGrowths() {
    String saved =
        """
        | Feature | Store | Size | Time, ms | Time's growth | CPU's growth | Memory's growth |
        | queue, remote | leasehold | 30 → 300 | 10 → 1,234 | 8.00 (7.00 to 9.00) | 9.00 | 1.10 |
        | queue, remote | etcd | 30 → 300 | 20 → 900 | 45.00 | 9.00 | 1.10 |
        | queue, command | leasehold | 1 → 10 | 5 → 50 | 10.00 | 12.50 [9.00, 13.00] | 1.10 |\
        """;

    assertThat(new Views(Map.of("features", result("c1", saved))).render("features"))
        .endsWith("| queue | 300 | – | 1,230 | – | 50 | – | 900 | – | – | 12.5 |\n");
  }

  @Test
  void figureCanNameItsTableOrListEachRow() {
    String kills = "| Phase | Lost |\n| kill n1 | 4 (1 to 9) |\n| settle | 7 |\n| kill n2 | 0 |";
    Views views =
        new Views(Map.of("recipes", result("c1", TWO_TABLES), "fleet", result("c1", kills)));

    assertThat(views.render("recipes; heavy; a; Wait, ms")).isEqualTo("20");
    assertThat(views.render("fleet; kill; Lost")).isEqualTo("4");
    assertThat(views.render("fleet; each kill; Lost")).isEqualTo("4 / 0");
    assertThatThrownBy(() -> views.render("waits; a; b")).hasMessageContaining("No saved result");
    assertThatThrownBy(() -> views.render("recipes")).hasMessageContaining("is not PART");
  }

  @Test
  void figuresHaveAtMostThreeSignificantDigits() {
    String table = "| Row | All |\n| a | 23,669,313 / 11,228.9 / 16.35 / 0.60 / 999.7 / 0 |";

    assertThat(new Views(Map.of("part", result("c1", table))).render("part; a; All"))
        .isEqualTo("23.7 million / 11,200 / 16.4 / 0.60 / 1,000 / 0");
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
  }

  @Test
  void machineNamesEachProcessorOnceWithoutCommitsOrMarks() {
    String xeon = "2 cores of Intel(R) Xeon(R) Processor @ 2.00GHz, Debian, JDK 17";
    Map<String, Result> results = new LinkedHashMap<>();
    results.put("one", new Result("a.Main", "c1", xeon, "today", TWO_TABLES));
    results.put("later", new Result("a.Main", "c2", xeon + ".1", "today", TWO_TABLES));
    assertThat(new Views(results).render("machine")).isEqualTo("2 cores of Intel Xeon @ 2.00GHz");

    results.put("other", new Result("a.Main", "c1", "4 cores of EPYC, ext4", "today", TWO_TABLES));
    assertThat(
            new Views(results)
                .fill(
                    "<!-- results: machine --><!-- end --> <!-- results: one; a; Wait, ms --><!-- end -->"
                        + " <!-- results: other; a; Wait, ms --><!-- end -->"))
        .contains("-->2 cores of Intel Xeon @ 2.00GHz and 4 cores of EPYC<!--")
        .doesNotContain("<sup>");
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
  void headlineShowsPairedRatiosRatherThanThePeersMedians() {
    String output =
        """
        ### 64 remote callers

        | Store | Cycles/s | Ratio | Acquire p50, ms | Ratio |
        | leasehold | 200 |  | 1 |  |
        | etcd | 190 | 0.63 [0.49, 1.79] | 2 | 0.5 |

        ### 256 callers on the leader

        | Store | Cycles/s | Ratio |
        | leasehold | 900 |  |\
        """;
    Views views = new Views(Map.of("comparison-short", result("c1", output)));

    assertThat(Pages.fill("Text\n<!-- results: headline -->old<!-- end -->\nMore", views::render))
        .isEqualTo(
            """
            Text
            <!-- results: headline -->

            |  | Cycles/s | ÷ jgroups-raft | ÷ ZooKeeper | ÷ etcd |
            | --- | --: | --: | --: | --: |
            | 64 remote callers | 200 | – | – | 0.63 [0.49, 1.79] |

            <!-- end -->
            More\
            """);
  }

  private static Result result(String commit, String output) {
    return new Result("a.Main", commit, "m", "today", output);
  }
}
