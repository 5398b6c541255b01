package io.leasehold.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class CompareIT {

  @Test
  void storeThatCannotStartDoesNotLoseTheOthersResults(@TempDir Path folder) {
    StringWriter out = new StringWriter();
    Path chart = folder.resolve("chart.png");

    int exit =
        Compare.commandLine()
            .setOut(new PrintWriter(out))
            .execute(
                "--stores=floor,leasehold",
                "--jvm-option=leasehold:-XX:NoSuchOption",
                "--rows=leader-64",
                "--rounds=3",
                "--duration=300ms",
                "--warm-up=1ms",
                "--dir=" + folder,
                "--chart=" + chart);

    assertThat(exit).isEqualTo(1);
    assertThat(out.toString())
        .contains("leasehold did not start")
        .containsPattern("\\| floor \\| [1-9].* \\| 0 \\|\n");
    assertThat(chart).isNotEmptyFile();
  }
}
