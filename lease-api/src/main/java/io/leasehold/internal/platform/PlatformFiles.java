package io.leasehold.internal.platform;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.leasehold.internal.text.Quoted;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Synced writes, renames and deletions, with their differences on Windows. Thread-safe.
 *
 * <p>On other systems, each file operation is tried once. Windows rejects an operation on a file
 * that a reader or a virus scanner has open, so there a rejection is retried for about two seconds,
 * also on an interrupted thread, which stays interrupted. A failed sync is never retried.
 */
public final class PlatformFiles {

  /**
   * The operations of this system. The separator identifies Windows, because an application can
   * change {@code os.name}, and that must not disable a sync.
   */
  public static final PlatformFiles CURRENT =
      new PlatformFiles(
          File.separatorChar == '\\',
          () -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10)));

  static final int ATTEMPTS_MAX = 200;

  private static final Pattern DRIVE_WITHOUT_SEPARATOR = Pattern.compile("[A-Za-z]:(?![/\\\\])");

  private final boolean isWindows;
  private final Runnable pause;

  PlatformFiles(boolean isWindows, Runnable pause) {
    this.isWindows = isWindows;
    this.pause = pause;
  }

  /**
   * Syncs a file, or the entries of a directory.
   *
   * <p>On Windows, Java cannot open a directory, so a power failure can undo a rename there.
   * Windows also syncs a file only if it is open for writing, and Java hides the refusal.
   */
  public void force(Path path) throws IOException {
    if (isWindows && Files.isDirectory(path)) {
      return;
    }
    try (FileChannel channel = retry(() -> FileChannel.open(path, isWindows ? WRITE : READ))) {
      channel.force(true);
    }
  }

  /** Renames a file or a directory atomically. It replaces a file that has the new name. */
  public void rename(Path from, Path to) throws IOException {
    var _ = retry(() -> Files.move(from, to, ATOMIC_MOVE, REPLACE_EXISTING));
  }

  /** Reads a file that another thread or process may be replacing. */
  public byte[] read(Path file) throws IOException {
    return retry(() -> Files.readAllBytes(file));
  }

  /** Returns the size of a file that another thread or process may be replacing. */
  public long size(Path file) throws IOException {
    return retry(() -> Files.size(file));
  }

  /** Deletes a file, which must exist. */
  public void delete(Path file) throws IOException {
    var _ =
        retry(() -> {
          Files.delete(file);
          return file;
        });
  }

  /** Deletes a file or an empty directory if it exists. */
  public void deleteIfExists(Path path) throws IOException {
    var _ = retry(() -> Files.deleteIfExists(path));
  }

  /**
   * Deletes a file if it exists, so that the directory {@code tree}, which contains it, can be
   * deleted next.
   *
   * <p>Windows can keep a deleted name until the file is closed, even if it was opened through
   * another hard link, as RocksDB's table files are. So there the file first moves to a hidden name
   * beside the tree. A crash between the two steps leaves that file behind.
   */
  public void deleteFrom(Path tree, Path file) throws IOException {
    if (!isWindows || file.equals(tree)) {
      deleteIfExists(file);
      return;
    }
    Path hidden = tree.resolveSibling(".deleted-" + UUID.randomUUID());
    try {
      rename(file, hidden);
    } catch (NoSuchFileException alreadyDeleted) {
      return;
    }
    deleteIfExists(hidden);
  }

  /** Replaces a file atomically and durably. */
  public void replace(Path file, List<String> lines) throws IOException {
    replace(file, String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces a file atomically and durably. */
  public void replace(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    try (FileChannel out =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    }
    rename(temporary, file);
    force(file.resolveSibling("."));
  }

  /** Creates a hidden file, which only its owner can read, for {@link #publish}. */
  public Path createBeside(Path file) throws IOException {
    return Files.createTempFile(
        file.toAbsolutePath().resolveSibling("."), ".leases-", ".unfinished");
  }

  /**
   * Gives a synced file its final name, under which only its owner can read it. The caller must
   * delete the old name, which may remain.
   *
   * @throws FileAlreadyExistsException if the name is taken, even by a concurrent writer
   */
  public void publish(Path unfinished, Path file) throws IOException {
    PrivateFiles.restrict(unfinished);
    try {
      Files.createLink(file, unfinished);
    } catch (FileAlreadyExistsException e) {
      throw e;
    } catch (UnsupportedOperationException | FileSystemException _) {
      Files.move(unfinished, file); // The file system has no hard links.
    }
    force(file.toAbsolutePath().resolveSibling("."));
  }

  /** Deletes a directory recursively if it exists. */
  public void deleteTree(Path root) throws IOException {
    try {
      Files.walkFileTree(
          root,
          new SimpleFileVisitor<Path>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
              deleteFrom(root, file);
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path dir, @Nullable IOException failure)
                throws IOException {
              if (failure != null) {
                throw failure;
              }
              deleteIfExists(dir);
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (NoSuchFileException _) {
      // Already deleted.
    }
  }

  /** Returns a relative path in the form that every system understands. */
  public String withSlashes(String path) {
    return isWindows ? path.replace('\\', '/') : path;
  }

  /**
   * Returns the cause and remedy if the path is what remains of {@code C:\data\leases} after a
   * properties file has dropped the backslashes.
   */
  public static Optional<String> lostBackslashes(String path) {
    return DRIVE_WITHOUT_SEPARATOR.matcher(path).lookingAt()
        ? Optional.of(
            "has no separator after its drive, as when a properties file drops single backslashes: %s; write slashes, as in C:/data/leases, or double each backslash"
                .formatted(Quoted.line(path)))
        : Optional.empty();
  }

  /**
   * Rejects a path that Windows would resolve against the drive's current directory.
   *
   * @throws IllegalArgumentException on Windows, if no separator follows the path's drive
   */
  public void requireSeparatorAfterDrive(String path) {
    Optional<String> problem = lostBackslashes(path);
    if (isWindows && problem.isPresent()) {
      throw new IllegalArgumentException("the path " + problem.get());
    }
  }

  <T> T retry(Operation<T> operation) throws IOException {
    boolean interrupted = false;
    try {
      for (int attempt = 1; ; attempt++) {
        try {
          return operation.run();
        } catch (FileSystemException e) {
          if (!isWindows || attempt == ATTEMPTS_MAX || !canMeanInUse(e)) {
            throw e;
          }
          interrupted |= Thread.interrupted(); // An interrupted thread would not pause.
          pause.run();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Java has no subclass for a sharing violation. */
  private static boolean canMeanInUse(FileSystemException e) {
    return e instanceof AccessDeniedException
        || e instanceof DirectoryNotEmptyException
        || e.getClass() == FileSystemException.class;
  }

  /** A file operation that has no effect if it fails. */
  interface Operation<T> {
    T run() throws IOException;
  }
}
