package io.leasehold.harness.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.harness.Main;
import io.leasehold.harness.process.Program;
import io.leasehold.harness.wire.Wire;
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

/** The drills as operators run them: from the jar. */
@Execution(ExecutionMode.CONCURRENT)
final class DrillIT {

  @TempDir Path temporary;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "BACKUP")
  void everyPromiseHoldsAndNothingStaysBehind(Drill drill)
      throws IOException, InterruptedException {
    assertThat(run(drill.word())).contains("✓ ").doesNotContain("✗");
  }

  @Test
  void thatOfTheBackupTooAsToldToPrograms() throws IOException, InterruptedException {
    assertThat(run(Drill.BACKUP.word(), "--json").lines())
        .map(line -> Wire.read(line, JsonNode.class))
        .filteredOn(line -> line.path("kind").asText().equals("promise"))
        .isNotEmpty()
        .allMatch(line -> line.path("held").asBoolean());
  }

  /** Returns what a drill has told that has ended well and left nothing behind. */
  private String run(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        Program.command(
            List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary), Main.class);
    command.add("drill");
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    int code = process.waitFor();
    assumeThat(told).as("a disk to fill").doesNotContain("has to run as root");
    assertThat(code).as(told).isZero();
    assertThat(temporary).isEmptyDirectory();
    return told;
  }
}
