package io.leasehold.store.member.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.StoreStartException;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Uses child processes, because a native library is loaded only once per process. */
class NativeLibraryTest {

  /** The exit status after SIGKILL. */
  private static final int KILLED = 137;

  @TempDir Path table;
  @TempDir Path temporary;

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX's deletion of a loaded library")
  void killedProcessLeavesNothingInTheTemporaryDirectory() throws Exception {
    Process process = start(temporary);

    assertThat(output(process)).isEmpty();
    assertThat(process.exitValue()).isEqualTo(KILLED);
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void missingTempDirectoryFallsBackToTheDataDirectory() throws Exception {
    Process process = start(temporary.resolve("gone"));

    assertThat(output(process)).isEmpty();
    assertThat(process.exitValue()).isEqualTo(KILLED);
    if (!OS.WINDOWS.isCurrentOs()) {
      assertThat(table).isDirectoryNotContaining("glob:**rocksdb*");
    }
  }

  @Test
  void laterStartLeavesNoCopyOfAnEarlierProcess() throws Exception {
    assertThat(output(start(temporary))).isEmpty();
    File[] earlier = temporary.toFile().listFiles();
    for (File copy : earlier) {
      Files.setLastModifiedTime(copy.toPath(), FileTime.fromMillis(0));
    }

    assertThat(output(start(temporary))).isEmpty();

    assertThat(earlier).hasSize(OS.WINDOWS.isCurrentOs() ? 1 : 0).noneMatch(File::exists);
  }

  @Test
  void versionsWithoutTableFormat6AreRejectedByName() {
    assertThatThrownBy(() -> NativeLibrary.requireVersion(7, 9, 2))
        .hasMessageContainingAll(
            "RocksDB 7.9.2", "/rocksdbjni-", "rocksdbjni 8.6.7 or later", "remote client");
    assertThatThrownBy(() -> NativeLibrary.requireVersion(8, 5, 4)).hasMessageContaining("8.5.4");
    assertThatCode(() -> NativeLibrary.requireVersion(8, 6, 7)).doesNotThrowAnyException();
    assertThatCode(() -> NativeLibrary.requireVersion(9, 0, 0)).doesNotThrowAnyException();
  }

  private Process start(Path temporaryFolder) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Djava.io.tmpdir=" + temporaryFolder,
            "-XX:-UsePerfData",
            "-cp",
            System.getProperty("java.class.path"),
            Opening.class.getName(),
            table.toString())
        // Keep stderr out of the checked output: newer JVMs warn about native access.
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static String output(Process process) throws Exception {
    List<String> lines;
    try (var reader = process.inputReader(StandardCharsets.UTF_8)) {
      lines = reader.lines().toList();
    }
    process.waitFor(1, TimeUnit.MINUTES);
    return String.join("\n", lines);
  }

  /** Opens a table and ends without a chance to clean up, as by SIGKILL. */
  static final class Opening {

    private Opening() {}

    public static void main(String[] args) {
      try {
        Database.open(Path.of(args[0]));
      } catch (StoreStartException e) {
        System.out.println(e.getMessage());
        Runtime.getRuntime().halt(1);
      }
      Runtime.getRuntime().halt(KILLED);
    }
  }
}
