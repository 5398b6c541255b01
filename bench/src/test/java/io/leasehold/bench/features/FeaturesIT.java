package io.leasehold.bench.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@EnabledOnOs(OS.LINUX)
final class FeaturesIT {

  @Test
  void measuresBothSizesThroughEachSelectedInterface(@TempDir Path folder) {
    StringWriter out = new StringWriter();

    int exit =
        new CommandLine(new Features())
            .setOut(new PrintWriter(out))
            .execute(
                "--features=queue",
                "--interfaces=embedded,http",
                "--stores=leasehold",
                "--rounds=1",
                "--dir=" + folder);

    String figures = "( \\| [1-9][\\d,]* → [1-9][\\d,]* \\| \\d+\\.\\d\\d){3}";
    assertThat(out.toString())
        .containsPattern("queue, embedded \\| leasehold \\| 30 → 300" + figures)
        .containsPattern("queue, http \\| leasehold \\| 30 → 300" + figures);
    assertThat(exit).isZero();
    assertThat(folder).isEmptyDirectory();
  }
}
