package io.leasehold.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The permissions of a {@link FencedFile} during and after a write. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
final class FencedFileAccessTest {

  private static final byte[] DATA = {1, 2, 3};
  private static final int OTHER_ID = 54_321;

  @TempDir private Path directory;
  private Path path;
  private Path staged;
  private FencedFile file;

  @BeforeEach
  void createFile() throws IOException {
    path = directory.resolve("report");
    staged = directory.resolve("report.new");
    file = new FencedFile(path);
    file.write(1, new byte[0]);
  }

  @Test
  void firstWriteGivesThePermissionsOfAnyNewFile() throws IOException {
    assertThat(mode(path)).isEqualTo(mode(Files.createFile(directory.resolve("plain"))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-------", "rw-r-----", "r--------", "rw-rw-rw-"})
  void writeKeepsTheMode(String mode) throws IOException {
    setMode(mode);

    file.write(2, DATA);

    assertThat(mode(path)).isEqualTo(mode);
    assertThat(file.read()).hasValue(DATA);
  }

  @Test
  void writeKeepsTheGroupAndTheOwner() throws IOException {
    giveAway();

    file.write(2, DATA);

    assertThat(Files.getAttribute(path, "unix:gid")).isEqualTo(OTHER_ID);
    assertThat(Files.getAttribute(path, "unix:uid")).isEqualTo(OTHER_ID);
  }

  @Test
  void stagedFileIsNeverMoreOpen() throws Exception {
    setMode("rw-------");
    Set<String> seen = new HashSet<>();
    AtomicInteger sightings = new AtomicInteger();
    FutureTask<Void> writer =
        new FutureTask<>(() -> {
          while (sightings.get() < 1_000) {
            file.write(2, DATA);
          }
          return null;
        });
    new Thread(writer, "writer").start();

    while (!writer.isDone()) {
      try {
        seen.add(mode(staged));
        sightings.incrementAndGet();
      } catch (NoSuchFileException betweenWrites) {
        Thread.onSpinWait();
      }
    }

    writer.get();
    assertThat(seen).isSubsetOf("r--------", "rw-------");
  }

  @Test
  void readerOfAFailedWritesRemainsGetsNoNewData() throws IOException {
    try (InputStream reader = Files.newInputStream(Files.createFile(staged))) {
      file.write(2, DATA);

      assertThat(reader.readAllBytes()).isEmpty();
    }
  }

  @Test
  void writerOutsideTheGroupFailsIfTheGroupDecidesWhoReads() throws IOException {
    setMode("rw-r-----");
    giveAway();

    assertThatIOException()
        .isThrownBy(this::stageAsOutsider)
        .withMessageContainingAll(path.toString(), "add the writer's user to that group");
  }

  @Test
  void writerOutsideTheGroupGivesItsOwnGroupNoFurtherAccess() throws IOException {
    setMode("rw-rw-r--");
    giveAway();

    stageAsOutsider();

    assertThat(mode(staged)).isEqualTo("rw-r--r--");
  }

  private void stageAsOutsider() throws IOException {
    StagedFile.copyAccess(
        path,
        Files.readAttributes(path, PosixFileAttributes.class),
        new Unprivileged(Files.createFile(staged)));
  }

  private void giveAway() throws IOException {
    try {
      Files.setAttribute(path, "unix:gid", OTHER_ID);
      Files.setAttribute(path, "unix:uid", OTHER_ID);
    } catch (FileSystemException unprivileged) {
      abort("only root can give a file away");
    }
  }

  private void setMode(String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  /** A file as seen by a user who may change neither its owner nor its group. */
  private record Unprivileged(Path file) implements PosixFileAttributeView {

    @Override
    public String name() {
      return "posix";
    }

    @Override
    public PosixFileAttributes readAttributes() throws IOException {
      return Files.readAttributes(file, PosixFileAttributes.class);
    }

    @Override
    public void setTimes(FileTime modified, FileTime accessed, FileTime created) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
      Files.setPosixFilePermissions(file, permissions);
    }

    @Override
    public void setGroup(GroupPrincipal group) throws IOException {
      throw new FileSystemException(file.toString(), null, "Operation not permitted");
    }

    @Override
    public UserPrincipal getOwner() throws IOException {
      return Files.getOwner(file);
    }

    @Override
    public void setOwner(UserPrincipal owner) throws IOException {
      throw new FileSystemException(file.toString(), null, "Operation not permitted");
    }
  }
}
