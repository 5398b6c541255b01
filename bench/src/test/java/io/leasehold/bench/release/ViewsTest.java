package io.leasehold.bench.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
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
  void conditionsNameThePartsIfTheirCommitsDiffer() {
    assertThat(new Views(Map.of("a", result("c1", ""), "b", result("c1", ""))).render("conditions"))
        .isEqualTo("commit `c1`, on m");
    assertThat(new Views(Map.of("a", result("c1", ""), "b", result("c2", ""))).render("conditions"))
        .contains("commit `c1`, on m [a]", "commit `c2`, on m [b]");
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
