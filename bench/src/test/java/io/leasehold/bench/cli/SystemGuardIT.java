package io.leasehold.bench.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs benchmarks in a JVM that has another system's {@code os.name}. */
final class SystemGuardIT {

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "Windows 11, compare, 2, which Windows lacks; run it in WSL",
    "Windows 11, faults kill, 2, which Windows lacks; run it in WSL",
    "Windows 11, measure, 2, which Windows lacks; run it in WSL",
    "Windows 11, features, 2, which Windows lacks; run it in WSL",
    "Windows 11, faults kill --help, 0, --settle",
    "Mac OS X, fleet, 2, which Mac OS X lacks; run it on Linux",
    "Mac OS X, faults sick, 2, which Mac OS X lacks; run it on Linux",
    "Mac OS X, faults kill --rounds=0, 2, --rounds must be positive"
  })
  void onlyUnsupportedRunsAreRefused(String system, String line, int exitCode, String message) {
    Program bench =
        Program.java(Bench.class, List.of(line.split(" ")))
            .options(NodePlan.SMALL_JVM, "-Dos.name=" + system);

    try (ChildProcess run =
        bench.in(folder).logTo(folder.resolve("output")).start(line, Duration.ofMinutes(1))) {
      assertThat(run.awaitExit()).isEqualTo(exitCode);
      assertThat(run.errorText()).contains(message);
    }
  }
}
