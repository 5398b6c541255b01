package io.leasehold.harness.drill;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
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
          // Stays open, so that the repair cannot bring back a purged segment.
          FileChannel file =
              FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE);
          invertFirstByte(file);
          repairs.add(
              () -> {
                try (file) {
                  invertFirstByte(file);
                }
              });
        } catch (NoSuchFileException ignored) {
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

  /** Puts directories at the names of the next segments, so that creating one fails. */
  void failWrites(Path segments, long nextIndex) {
    for (long index = nextIndex; index < nextIndex + BLOCKED_INDEXES; index++) {
      Path blocked = segments.resolve("log_inprogress_" + index);
      if (blocked.toFile().mkdir()) {
        repairs.add(
            () -> {
              if (Files.isDirectory(blocked)) {
                Files.deleteIfExists(blocked);
              }
            });
      }
    }
  }

  void repair() {
    try {
      while (!repairs.isEmpty()) {
        repairs.remove(repairs.size() - 1).close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
