package io.leasehold.server.cli;

import static io.leasehold.harness.TestPrograms.leasehold;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs commands in a JVM that has another system's {@code os.name}. */
final class UnsupportedSystemIT {

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "Windows 11, chaos, which Windows lacks; run it in WSL",
    "Windows 11, drill random, which Windows lacks; run it in WSL",
    "Windows 11, drill neighbours, which Windows lacks; run it in WSL"
  })
  void commandIsRefusedBeforeItCreatesAnyFile(String system, String arguments, String message)
      throws IOException {
    Path temporary = Files.createDirectory(folder.resolve("temporary"));
    Program command =
        leasehold(List.of(arguments.split(" ")))
            .options("-Dos.name=" + system, "-Djava.io.tmpdir=" + temporary)
            .logTo(folder.resolve("output"));

    try (ChildProcess run = command.start(arguments, Duration.ofMinutes(1))) {
      assertThat(run.awaitExit()).isEqualTo(2);
      assertThat(run.errorText()).contains(message);
    }
    assertThat(temporary).isEmptyDirectory();
  }
}
