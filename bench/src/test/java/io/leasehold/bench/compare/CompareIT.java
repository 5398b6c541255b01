package io.leasehold.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.bench.cli.Bench;
import io.leasehold.bench.process.ClassPaths;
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
        Bench.commandLine()
            .setOut(new PrintWriter(out))
            .execute(
                "compare",
                "--stores=leasehold,broken",
                "--build=broken=" + ClassPaths.OWN,
                "--jvm-option=broken:-XX:NoSuchOption",
                "--jvm-option=-XX:TieredStopAtLevel=1",
                "--rows=leader-64",
                "--rounds=3",
                "--duration=300ms",
                "--warm-up=5s",
                "--dir=" + folder,
                "--chart=" + chart);

    assertThat(exit).isEqualTo(1);
    assertThat(out.toString())
        .contains("broken did not start")
        .containsPattern("\\| leasehold \\| [1-9].* \\| 0 \\|\n");
    assertThat(chart).isNotEmptyFile();
  }
}
