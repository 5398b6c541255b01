package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchDirectoryTest {

  @Test
  void deletesOnlyTheOldDirectoriesOfKilledCommands(@TempDir Path parent) throws IOException {
    Duration old = ScratchDirectory.ABANDONED_AFTER.plusHours(1);
    Path killed = withFile(Files.createTempDirectory(parent, ".leasehold-"), old);
    Path running = withFile(Files.createTempDirectory(parent, ".leasehold-"), old.minusHours(2));
    Path library = withFile(Files.createTempDirectory(parent, ".leasehold-rocksdb-"), old);
    Path file = aged(Files.createFile(parent.resolve(".leasehold-1")), old);

    try (ScratchDirectory scratch = new ScratchDirectory()) {
      assertThat(scratch.createIn(parent)).isEmptyDirectory();
    }

    assertThat(killed).doesNotExist();
    assertThat(running).isNotEmptyDirectory();
    assertThat(library).isNotEmptyDirectory();
    assertThat(file).exists();
  }

  private static Path withFile(Path directory, Duration age) throws IOException {
    aged(Files.writeString(directory.resolve("unfinished"), "part"), age);
    return aged(directory, ScratchDirectory.ABANDONED_AFTER.multipliedBy(2));
  }

  private static Path aged(Path path, Duration age) throws IOException {
    return Files.setLastModifiedTime(
        path, FileTime.from(Files.getLastModifiedTime(path).toInstant().minus(age)));
  }
}
