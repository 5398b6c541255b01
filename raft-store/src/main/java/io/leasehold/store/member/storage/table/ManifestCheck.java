package io.leasehold.store.member.storage.table;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Rejects a MANIFEST with an invalid record type, on which RocksDB can hang in native code. One
 * flipped bit is enough. All other damage is left for RocksDB to report.
 *
 * <p>The file consists of 32 KiB blocks of records: checksum (4 bytes), length (2), type (1), data.
 */
final class ManifestCheck {

  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 7;
  private static final int NAME_BYTES_MAX = 64;
  private static final int PADDING = 0;

  /** Higher types occur only in write-ahead logs. */
  private static final int TYPE_MAX = 4;

  private ManifestCheck() {}

  static void run(Path table) {
    Path current = table.resolve("CURRENT");
    if (!Files.exists(current)) {
      return;
    }
    try (InputStream in = Files.newInputStream(current)) {
      String name = new String(in.readNBytes(NAME_BYTES_MAX), StandardCharsets.ISO_8859_1).strip();
      if (name.matches("MANIFEST-\\d+") && Files.exists(table.resolve(name))) {
        checkFile(table.resolve(name));
      }
    } catch (IOException e) {
      throw new TableException("cannot read the manifest of the table in " + table + ": " + e, e);
    }
  }

  private static void checkFile(Path manifest) throws IOException {
    try (InputStream in = Files.newInputStream(manifest)) {
      byte[] block;
      do {
        block = in.readNBytes(BLOCK_BYTES);
        checkBlock(manifest, ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN));
      } while (block.length == BLOCK_BYTES);
    }
  }

  private static void checkBlock(Path manifest, ByteBuffer block) {
    int at = 0;
    while (at + HEADER_BYTES <= block.limit()) {
      int type = Byte.toUnsignedInt(block.get(at + 6));
      if (type == PADDING) {
        return;
      } else if (type > TYPE_MAX) {
        throw TableException.corrupt(manifest + " is corrupt: invalid record type " + type, null);
      }
      at += HEADER_BYTES + Short.toUnsignedInt(block.getShort(at + 4));
    }
  }
}
