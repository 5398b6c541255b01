package io.leasehold.store.member.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file format of log indexes and terms: each value, then its complement as a check. */
public final class IndexRecord {

  private static final int BYTES = 2 * Long.BYTES;

  private IndexRecord() {}

  public static byte[] encode(long... values) {
    ByteBuffer bytes = ByteBuffer.allocate(values.length * BYTES);
    for (long value : values) {
      bytes.putLong(value).putLong(~value);
    }
    return bytes.array();
  }

  public static long read(Path file) throws IOException {
    return read(file, 0);
  }

  /** Returns the value at a position, or 0 if it is missing or damaged. */
  public static long read(Path file, int position) throws IOException {
    if (!Files.isRegularFile(file)) {
      return 0;
    }
    try (InputStream in = Files.newInputStream(file)) {
      var _ = in.readNBytes(position * BYTES);
      ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(BYTES));
      boolean valid = bytes.limit() == BYTES && bytes.getLong(0) == ~bytes.getLong(Long.BYTES);
      return valid ? Math.max(0, bytes.getLong(0)) : 0;
    }
  }
}
