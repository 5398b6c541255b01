package io.leasehold.bench.compare;

import io.leasehold.bench.stats.Median;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** How long the disk takes to keep a small append: no synced log can be faster. */
public final class DiskProbe {

  private static final int APPENDS = 500;
  private static final int APPEND_BYTES = 200;

  private DiskProbe() {}

  /** Appends and syncs in a folder, and returns the median in milliseconds. */
  public static double appendMillis(Path folder) {
    Path file = folder.resolve("probe");
    double[] millis = new double[APPENDS];
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (int i = 0; i < APPENDS; i++) {
        long start = System.nanoTime();
        channel.write(ByteBuffer.allocate(APPEND_BYTES));
        channel.force(false);
        millis[i] = (System.nanoTime() - start) / 1e6;
      }
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to " + folder, e);
    }
    return Median.of(millis);
  }
}
