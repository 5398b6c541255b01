package com.example.conflicts;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.plain.Invoices;
import com.example.support.JavaProcess;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConflictsIT {

  private static final String MAIN = Invoices.class.getName();

  @Test
  void runsBesideProtobuf4(@TempDir Path directory) throws Exception {
    assertThat(JavaProcess.CLASS_PATH).contains("protobuf-java-4.33");
    assertThat(JavaProcess.run(0, directory, "-cp", JavaProcess.CLASS_PATH, MAIN))
        .contains("Sent invoice 3");
  }

  @Test
  void oldRocksDbIsRejectedWithTheMinimumVersion(@TempDir Path directory) throws Exception {
    String classPath = replace("rocksdbjni-", "kafka-streams-rocksdb");

    assertThat(JavaProcess.run(1, directory, "-cp", classPath, MAIN))
        .contains("StoreStartException", "rocksdbjni", "7.9.2", "8.6.7")
        .doesNotContainIgnoringCase("delete", "empty");
  }

  @Test
  void otherRatisIsRejectedWithItsVersionAndTheOverride(@TempDir Path directory) throws Exception {
    String classPath = replace("ratis-", "other-ratis");

    assertThat(JavaProcess.run(1, directory, "-cp", classPath, MAIN))
        .contains("StoreStartException", "3.2.1", "3.3.1", "allow-unsupported-ratis")
        .doesNotContainIgnoringCase("delete", "empty");
  }

  /** Returns the class path with some jars replaced by those that Maven copied to a directory. */
  private static String replace(String jarPrefix, String replacements) {
    return Stream.concat(
            Stream.of(JavaProcess.CLASS_PATH.split(File.pathSeparator))
                .filter(jar -> !new File(jar).getName().startsWith(jarPrefix)),
            Stream.of(Path.of("target", replacements).toAbsolutePath() + File.separator + "*"))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
