package io.leasehold.harness.drill;

import static io.leasehold.harness.TestPrograms.leasehold;
import static io.leasehold.harness.TestPrograms.outputOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the command in its own JVM. Isolated, because its concurrent clusters use all cores. */
@Isolated
final class RandomDrillIT {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temporary;

  @Test
  void fourSeedsPassOneOfThemWithTls() throws Exception {
    assertThat(run("--seed=1", "--seeds=4", "--steps=10")).contains("All 4 checks passed");
  }

  @Test
  void wipedMemberIsReplacedAfterScaleUpOrAddressChangeOrDuringALogReadError() throws Exception {
    assertThat(
            run(
                "--replay=start 1; add n2; add n3; wipe n1 stale",
                "--replay=start 3; move all together; wipe n3",
                "--replay=start 3; wipe n3 read-error=leader@0"))
        .contains("All 3 checks passed");
  }

  @Test
  void proceduresOfTheManualPassAndAreReportedAsJson() throws Exception {
    Stream<String> replays =
        Pattern.compile("(?m)^\\| [^|]+ \\| `(start [^`]+)` \\|$")
            .matcher(Files.readString(Path.of("../docs/internals/harness.md")))
            .results()
            .map(row -> "--replay=" + row.group(1));

    assertThat(run(Stream.concat(Stream.of("--json"), replays).toArray(String[]::new)).lines())
        .last(STRING)
        .contains("\"kind\":\"end\"", "\"held\":5", "\"broken\":0");
  }

  private String run(String... options) throws IOException {
    Program drill = leasehold("drill", "random", "--parallel=4", List.of(options));
    String output = outputOf(drill.options("-Djava.io.tmpdir=" + temporary), 0);
    assertThat(temporary).isEmptyDirectory();
    return output;
  }
}
