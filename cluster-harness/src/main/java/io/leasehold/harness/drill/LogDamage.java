package io.leasehold.harness.drill;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Reversible damage to a running member's Raft log. Guarded by its {@link Node}. */
final class LogDamage {

  private static final int BLOCKED_INDEXES = 200;

  private final List<Closeable> repairs = new ArrayList<>();

  /** Corrupts the header of each closed segment, and returns whether there was one. */
  boolean failReads(Path segments) throws IOException {
    try (var closed = Files.newDirectoryStream(segments, "log_[0-9]*")) {
      for (Path segment : closed) {
        try {
          // The repair reuses this open channel, so that it cannot recreate a segment that was
          // purged.
          FileChannel file =
              FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE);
          invertFirstByte(file);
          repairs.add(() -> {
            try (file) {
              invertFirstByte(file);
            }
          });
        } catch (NoSuchFileException _) {
          // The segment has just been purged.
        }
      }
    }
    return !repairs.isEmpty();
  }

  private static void invertFirstByte(FileChannel file) throws IOException {
    ByteBuffer first = ByteBuffer.allocate(1);
    file.read(first, 0);
    file.write(ByteBuffer.wrap(new byte[] {(byte) ~first.get(0)}), 0);
  }

  /**
   * Puts symbolic links at the names of the next segments, so that creating one fails.
   *
   * @param dangling whether Ratis gets an IOException; otherwise it finds that the file exists, and
   *     closes itself
   */
  void failWrites(Path segments, long nextIndex, boolean dangling) throws IOException {
    Path target = Path.of(dangling ? "missing/segment" : ".");
    for (long index = nextIndex; index < nextIndex + BLOCKED_INDEXES; index++) {
      try {
        Path link = Files.createSymbolicLink(segments.resolve("log_inprogress_" + index), target);
        repairs.add(() -> {
          // A starting member may have replaced the link with a real segment.
          if (Files.isSymbolicLink(link)) {
            Files.deleteIfExists(link);
          }
        });
      } catch (FileAlreadyExistsException _) {
        // The segment that Ratis is writing already has this name.
      }
    }
  }

  void repair() {
    try {
      while (!repairs.isEmpty()) {
        repairs.removeLast().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
