package io.leasehold.bench.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Holds the manual's figures to the saved results. */
final class PagesTest {

  private static final Path TOP = Path.of(System.getProperty("basedir", "."), "..");

  @Test
  void generatedTextMatchesTheSavedResults() throws IOException {
    Views views = Views.read(TOP.resolve(Measure.RESULTS));

    for (String name : Pages.ALL) {
      String page = Files.readString(TOP.resolve(name));
      assertThat(page)
          .as("%s; run bench/measure --write", name)
          .isEqualTo(Pages.fill(page, views::render));
    }
  }

  @Test
  void readmeHasOnlyGeneratedPerformanceFigures() throws IOException {
    String readme = Files.readString(TOP.resolve("README.md"));
    int start = readme.indexOf("\n## Performance\n");
    String section = readme.substring(start, readme.indexOf("\n## ", start + 1));

    assertThat(section).contains("<!-- results: headline -->");
    assertThat(Pages.BLOCK.matcher(section).replaceAll("")).doesNotContainPattern("\\d");
  }
}
