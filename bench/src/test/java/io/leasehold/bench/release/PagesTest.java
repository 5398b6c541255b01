package io.leasehold.bench.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Holds the manual's figures to the saved results, whichever commits those are from. */
final class PagesTest {

  private static final Path TOP = Path.of(System.getProperty("basedir", "."), "..");

  @Test
  void generatedTextMatchesTheSavedResults() throws IOException {
    Views views = Views.read(TOP.resolve(Measure.RESULTS));

    for (String name : Pages.ALL) {
      String page = Files.readString(TOP.resolve(name));
      assertThat(page).as("%s; run bench/measure --write", name).isEqualTo(views.fill(page));
    }
  }

  @Test
  void defaultRunRenewsEveryGeneratedFigure() throws IOException {
    Map<String, Result> results = new HashMap<>(Views.read(TOP.resolve(Measure.RESULTS)).results());
    List<String> defaults = Part.ALL.stream().filter(Part::isDefault).map(Part::name).toList();
    results.replaceAll((part, old) ->
        defaults.contains(part)
            ? new Result(old.command(), "new", "m", old.run(), old.output())
            : old);

    for (String page : Pages.ALL) {
      String conditions = "<!-- results: conditions --><!-- end -->";
      assertThat(new Views(results).fill(conditions + Files.readString(TOP.resolve(page))))
          .contains("<!-- results: conditions -->commit `new`, on m<!-- end -->");
    }
  }

  @Test
  void readmeHasOnlyGeneratedPerformanceFigures() throws IOException {
    String readme = Files.readString(TOP.resolve("README.md"));
    int start = readme.indexOf("\n## Performance\n");
    String section = readme.substring(start, readme.indexOf("\n## ", start + 1));

    assertThat(section).contains("<!-- results: medians -->");
    String prose = section.replaceAll("(?s)```.*?```", "");
    assertThat(Pages.BLOCK.matcher(prose).replaceAll("")).doesNotContainPattern("\\d");
  }
}
