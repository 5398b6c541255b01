package io.leasehold.store.member.storage.table;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A name under which RocksDB finds a directory, valid until closed.
 *
 * <p>RocksDB's JNI layer encodes paths as modified UTF-8. That differs from the name on disk for
 * characters above U+FFFF, and for all non-ASCII characters unless file names are UTF-8. On Linux
 * such a path is replaced by one through {@code /proc/self/fd}.
 *
 * @param parent keeps the descriptor in {@code name} open; null if the path is used as it is
 */
record NativePath(String name, @Nullable FileChannel parent) implements AutoCloseable {

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final AtomicLong NEXT_MARKER = new AtomicLong(1_000_003);

  /** Names a directory whose parent exists and whose last name element is ASCII. */
  static NativePath of(Path directory) {
    if (isEncodedCorrectly(directory) || !Files.isDirectory(DESCRIPTORS)) {
      requireSupported(directory);
      return new NativePath(directory.toString(), null);
    }
    Path parent = requireNonNull(directory.toAbsolutePath().getParent());
    try {
      FileChannel channel = FileChannel.open(parent);
      try {
        return new NativePath(descriptor(channel, parent) + "/" + directory.getFileName(), channel);
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
    } catch (IOException e) {
      throw new TableException("cannot open " + parent + " for RocksDB: " + e, e);
    }
  }

  /** Rejects a path that RocksDB cannot open on this operating system. */
  static void requireSupported(Path directory) {
    if (hasSupplementaryCharacter(directory) && !Files.isDirectory(DESCRIPTORS)) {
      throw new TableException(
          "RocksDB cannot open a path with characters above U+FFFF on this system: %s; configure a symbolic link to it instead"
              .formatted(directory));
    }
  }

  private static boolean isEncodedCorrectly(Path path) {
    return "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
        ? !hasSupplementaryCharacter(path)
        : path.toString().chars().allMatch(c -> c < 0x80);
  }

  private static boolean hasSupplementaryCharacter(Path path) {
    return path.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint);
  }

  /**
   * Finds a channel's descriptor. Java hides the number, and other threads may have the same
   * directory open, so the channel is marked with a unique position.
   */
  private static Path descriptor(FileChannel channel, Path directory) throws IOException {
    long marker = NEXT_MARKER.getAndIncrement();
    channel.position(marker);
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS)) {
      for (Path descriptor : descriptors) {
        if (isMarked(descriptor, directory, marker)) {
          return descriptor;
        }
      }
    }
    throw new IOException(
        "not found in " + DESCRIPTORS + "; configure a symbolic link with an ASCII path instead");
  }

  private static boolean isMarked(Path descriptor, Path directory, long marker) {
    try {
      Path info = Path.of("/proc/self/fdinfo/" + descriptor.getFileName());
      return Files.readAllLines(info).contains("pos:\t" + marker)
          && Files.isSameFile(descriptor, directory);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      if (parent != null) {
        parent.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
