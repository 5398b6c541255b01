package io.leasehold.harness.neighbours;

import static io.leasehold.harness.TestPrograms.leasehold;
import static io.leasehold.harness.TestPrograms.outputOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.Program;
import java.nio.file.Path;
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
    Program drill =
        leasehold("drill", "neighbours", "--round-time=10s")
            .options("-Djava.io.tmpdir=" + temporary);
    // One crowd of pollers: with the drill's two, a busy machine accepts a probe too late.
    drill.arguments("--replay=follower poll:crowd", "--replay=leader get-leases:crowd");

    assertThat(outputOf(drill, 0))
        .contains("poll:crowd", "get-leases:crowd", "All 3 checks passed");
    assertThat(temporary).isEmptyDirectory();
  }
}
