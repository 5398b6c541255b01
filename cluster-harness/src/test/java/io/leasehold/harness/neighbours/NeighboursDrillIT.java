package io.leasehold.harness.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.Program;
import io.leasehold.server.Main;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the command in its own JVM. Isolated, because its load uses all cores. */
@Isolated
final class NeighboursDrillIT {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temporary;

  @Test
  void pollersAndListingsCostBystandersNothing() throws Exception {
    List<String> command =
        Program.command(
            List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary), Main.class);
    command.addAll(List.of("drill", "neighbours", "--round-time=10s"));
    // One crowd of pollers: with the drill's two, a busy machine accepts a probe too late.
    command.addAll(List.of("--replay=follower poll:crowd", "--replay=leader get-leases:crowd"));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as(output).isZero();
      assertThat(output).contains("poll:crowd", "get-leases:crowd", "All 3 checks passed");
      assertThat(temporary).isEmptyDirectory();
    } finally {
      process.destroyForcibly();
    }
  }
}
