package io.leasehold.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.condition.OS.WINDOWS;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PlatformFilesTest {

  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicInteger pauses = new AtomicInteger();
  private final PlatformFiles windows = new PlatformFiles(true, pauses::incrementAndGet);
  private final PlatformFiles posix = new PlatformFiles(false, pauses::incrementAndGet);

  @TempDir Path directory;

  @Test
  void windowsSyncsFilesButNoDirectory() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "data");

    assertThat(synced(windows, file, directory)).containsExactly(file);
    assertThat(file).hasContent("data");
  }

  @Test
  @DisabledOnOs(value = WINDOWS, disabledReason = "needs POSIX's fsync of a directory")
  void otherSystemsSyncFilesAndDirectories() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "data");

    assertThat(synced(posix, file, directory)).containsExactly(file, directory);
    assertThat(synced(PlatformFiles.CURRENT, file, directory)).containsExactly(file, directory);
  }

  @Test
  void syncOfAMissingPathFails() {
    for (PlatformFiles files : List.of(windows, posix)) {
      assertThatThrownBy(() -> files.force(directory.resolve("missing")))
          .isInstanceOf(NoSuchFileException.class);
    }
  }

  static List<IOException> rejections() {
    return List.of(
        new AccessDeniedException("f"),
        new DirectoryNotEmptyException("f"),
        new FileSystemException("f", null, "in use by another process"));
  }

  @ParameterizedTest
  @MethodSource("rejections")
  void windowsRetriesUntilTheFileIsClosed(IOException rejection) throws IOException {
    assertThat(windows.retry(failing(3, rejection))).isEqualTo(4);
    assertThat(pauses).hasValue(3);
  }

  @ParameterizedTest
  @MethodSource("rejections")
  void retriesAreBounded(IOException rejection) {
    assertThatThrownBy(() -> windows.retry(failing(Integer.MAX_VALUE, rejection)))
        .isSameAs(rejection);
    assertThat(attempts).hasValue(PlatformFiles.ATTEMPTS_MAX);
  }

  @ParameterizedTest
  @MethodSource("rejections")
  void otherSystemsRetryNothing(IOException rejection) {
    assertThatThrownBy(() -> posix.retry(failing(1, rejection))).isSameAs(rejection);
    assertThat(pauses).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {PlatformFiles.ATTEMPTS_MAX - 1, Integer.MAX_VALUE})
  void interruptedThreadPausesBetweenRetriesAndStaysInterrupted(int rejections) {
    PlatformFiles parking = new PlatformFiles(true, () -> LockSupport.parkNanos(1_000_000));
    long sinceNanos = System.nanoTime();

    Thread.currentThread().interrupt();
    Throwable failure =
        catchThrowable(() -> parking.retry(failing(rejections, new AccessDeniedException("f"))));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure == null).isEqualTo(rejections < PlatformFiles.ATTEMPTS_MAX);
    assertThat(Duration.ofNanos(System.nanoTime() - sinceNanos))
        .isGreaterThan(Duration.ofMillis(PlatformFiles.ATTEMPTS_MAX * 9 / 10));
  }

  @Test
  void windowsRetriesNoOtherFailure() {
    for (IOException failure :
        List.of(
            new NoSuchFileException("f"),
            new FileAlreadyExistsException("f"),
            new IOException("disk"))) {
      attempts.set(0);
      assertThatThrownBy(() -> windows.retry(failing(1, failure))).isSameAs(failure);
    }
  }

  @Test
  void deletionLeavesNothingInOrBesideTheTree() throws IOException {
    Path tree = Files.createDirectory(directory.resolve("tree"));
    for (PlatformFiles files : List.of(windows, posix)) {
      files.deleteFrom(tree, Files.createFile(tree.resolve("file")));
      files.deleteFrom(tree, tree.resolve("missing"));

      assertThat(tree).isEmptyDirectory();
      assertThat(directory.toFile().list()).containsExactly("tree");
    }
  }

  @Test
  void onlyWindowsTakesABackslashForASeparator() {
    assertThat(windows.withSlashes("sm\\snapshot.1_2\\CURRENT"))
        .isEqualTo("sm/snapshot.1_2/CURRENT");
    assertThat(posix.withSlashes("a\\b")).isEqualTo("a\\b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"C:dataleases", "d:\temp", "C:"})
  void onlyWindowsRejectsAPathThatLostItsBackslashes(String path) {
    assertThatThrownBy(() -> windows.requireSeparatorAfterDrive(path))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("backslashes", path.substring(0, 2), "C:/data/leases");
    assertThatCode(() -> posix.requireSeparatorAfterDrive(path)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"C:\\data", "c:/data", "data", "\\data", "\\\\host\\share", "file:a", ""})
  void otherPathsAreAccepted(String path) {
    assertThatCode(() -> windows.requireSeparatorAfterDrive(path)).doesNotThrowAnyException();
  }

  private PlatformFiles.Operation<Integer> failing(int times, IOException failure) {
    return () -> {
      if (attempts.incrementAndGet() <= times) {
        throw failure;
      }
      return attempts.get();
    };
  }

  private List<Path> synced(PlatformFiles files, Path... paths) throws IOException {
    Path events = directory.resolve("events.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      for (Path path : paths) {
        files.force(path);
      }
      recording.dump(events);
    }
    return RecordingFile.readAllEvents(events).stream()
        .map(event -> Path.of(event.getString("path")))
        .filter(path -> path.startsWith(directory))
        .toList();
  }
}
