package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only one node at a time can use a data directory, even if its lock file is deleted. */
final class FolderLockTest {

  @TempDir Path root;

  /** Exits with 0 if it can lock the directory. */
  static final class OtherProcess {
    private OtherProcess() {}

    public static void main(String[] args) throws IOException {
      System.exit(FolderLock.take(Path.of(args[0])).isPresent() ? 0 : 1);
    }
  }

  private boolean isFreeForOthers() throws Exception {
    return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                OtherProcess.class.getName(),
                root.toString())
            .inheritIO()
            .start()
            .waitFor()
        == 0;
  }

  private FolderLock take() throws IOException {
    return FolderLock.take(root).orElseThrow();
  }

  /** Closing any descriptor of a file releases all of the process's locks on that file. */
  @Test
  void secondAttemptInTheSameProcessKeepsTheLock() throws Exception {
    try (FolderLock own = take()) {
      assertThat(FolderLock.take(root)).isEmpty();
      assertThat(own.keep()).isTrue();

      assertThat(isFreeForOthers()).isFalse();
    }

    assertThat(isFreeForOthers()).isTrue();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX's inode numbers")
  void deletedLockFileIsRecreated() throws Exception {
    try (FolderLock own = take()) {
      assertThat(own.keep()).isTrue();
      Files.delete(root.resolve(FolderLock.FILE));

      assertThat(own.keep()).isTrue();

      assertThat(isFreeForOthers()).isFalse();
    }
    assertThat(isFreeForOthers()).isTrue();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX's inode numbers")
  void competingLockOnARecreatedFileIsDetected() throws Exception {
    try (FolderLock own = take()) {
      Files.delete(root.resolve(FolderLock.FILE));
      try (FileChannel file = create(FolderLock.FILE);
          FileLock competing = file.lock()) {
        assertThat(own.keep()).isFalse();
        assertThat(competing.isValid()).isTrue();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"table/LOCK", "raft/of-a-group/in_use.lock"})
  void lockedLogOrTablePreventsLockingTheDirectory(String name) throws Exception {
    try (FileChannel file = create(name);
        FileLock inUse = file.lock()) {
      assertThat(FolderLock.take(root)).isEmpty();
      assertThat(inUse.isValid()).isTrue();
    }

    take().close();
  }

  private FileChannel create(String name) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.resolveSibling("."));
    return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }
}
