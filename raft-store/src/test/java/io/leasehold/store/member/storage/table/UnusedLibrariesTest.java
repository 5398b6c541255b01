package io.leasehold.store.member.storage.table;

import static io.leasehold.store.member.storage.table.UnusedLibraries.DLL;
import static io.leasehold.store.member.storage.table.UnusedLibraries.LOADING_MAX;
import static io.leasehold.store.member.storage.table.UnusedLibraries.PREFIX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnusedLibrariesTest {

  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final Duration OLD = LOADING_MAX.plusSeconds(2);

  @TempDir Path temp;

  @Test
  void oldCopiesAreDeleted() throws IOException {
    create(PREFIX + 1, OLD, DLL);
    create(PREFIX + 2, OLD);

    UnusedLibraries.deleteIn(temp, NOW);

    assertThat(temp).isEmptyDirectory();
  }

  @Test
  void copiesOfStartingProcessesStay() throws IOException {
    Path unpacked = create(PREFIX + 1, LOADING_MAX, DLL);
    Path stillEmpty = create(PREFIX + 2, Duration.ZERO);

    UnusedLibraries.deleteIn(temp, NOW);

    assertThat(unpacked.resolve(DLL)).exists();
    assertThat(stillEmpty).exists();
  }

  @Test
  void otherFilesStayAndStopNothing() throws IOException {
    Path otherDirectory = create("rocksdb", OLD, DLL);
    Path otherContent = create(PREFIX + 1, OLD, "notes");
    Path copy = create(PREFIX + 2, OLD, DLL);

    UnusedLibraries.deleteIn(temp, NOW);

    assertThat(otherDirectory.resolve(DLL)).exists();
    assertThat(otherContent.resolve("notes")).exists();
    assertThat(copy).doesNotExist();
  }

  @Test
  void missingDirectoryIsNoFailure() {
    assertThatCode(() -> UnusedLibraries.deleteIn(temp.resolve("gone"), NOW))
        .doesNotThrowAnyException();
  }

  private Path create(String name, Duration age, String... files) throws IOException {
    Path directory = Files.createDirectory(temp.resolve(name));
    for (String file : files) {
      Files.createFile(directory.resolve(file));
    }
    return Files.setLastModifiedTime(directory, FileTime.from(NOW.minus(age)));
  }
}
