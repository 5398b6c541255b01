package io.leasehold.harness.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.harness.process.Program;
import io.leasehold.server.Main;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the drills from the packaged jar, as an operator would. */
@Execution(ExecutionMode.CONCURRENT)
final class DrillIT {

  @TempDir Path temporary;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "BACKUP")
  void drillPassesAllChecksAndLeavesNoFile(Drill drill) throws IOException, InterruptedException {
    assertThat(run(drill.word())).contains("✓ ").doesNotContain("✗");
  }

  @Test
  void backupDrillReportsPassedChecksAsJson() throws IOException, InterruptedException {
    assertThat(run(Drill.BACKUP.word(), "--json").lines())
        .map(line -> Wire.read(line, JsonNode.class))
        .filteredOn(line -> line.path("kind").asText().equals("promise"))
        .isNotEmpty()
        .allMatch(line -> line.path("held").asBoolean());
  }

  /** Runs a drill, asserts that it succeeds and leaves no files, and returns its output. */
  private String run(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        Program.command(
            List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary), Main.class);
    command.add("drill");
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    int code = process.waitFor();
    assumeThat(output).as("a disk to fill").doesNotContain("has to run as root");
    assertThat(code).as(output).isZero();
    assertThat(temporary).isEmptyDirectory();
    return output;
  }
}
