package io.leasehold.store.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file format of a single log index: the index, then its complement as a check. */
public final class IndexRecord {

  private static final int BYTES = 2 * Long.BYTES;

  private IndexRecord() {}

  public static byte[] encode(long index) {
    return ByteBuffer.allocate(BYTES).putLong(index).putLong(~index).array();
  }

  /** Returns the index, or 0 if the file is missing or damaged. */
  public static long read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return 0;
    }
    try (InputStream in = Files.newInputStream(file)) {
      ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(BYTES));
      boolean valid = bytes.limit() == BYTES && bytes.getLong(0) == ~bytes.getLong(Long.BYTES);
      return valid ? Math.max(0, bytes.getLong(0)) : 0;
    }
  }
}
