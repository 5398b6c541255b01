package io.leasehold.store.member.storage;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Limits;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.MalformedBatchException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/**
 * {@code node.releases}: the batches that a closing member could not commit. The file has a format
 * number, the length and encoding of each batch, and a CRC-32 of all that. Each number takes four
 * bytes. Without the file, leases only take longer to become free. Thread-safe.
 */
public final class ReleasesFile {

  private static final QueuedLogger LOG = QueuedLogger.of(ReleasesFile.class);
  private static final BatchCodec CODEC = new BatchCodec(Limits.DEFAULT);
  private static final int FORMAT = 1;
  private static final int BYTES_MAX = 32 << 20;
  private static final long WRITE_MILLIS_MAX = 3_000;

  private final Path file;
  private final String node;

  public ReleasesFile(Path root, String node) {
    this.file = root.resolve("node.releases");
    this.node = node;
  }

  /** Returns no batches if the file is missing or damaged. */
  public List<Batch> read() {
    if (!Files.isRegularFile(file)) {
      return List.of();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return decode(in.readNBytes(BYTES_MAX));
    } catch (IOException | MalformedBatchException e) {
      LOG.warn(
          "node {} ignores {}, which is damaged or unreadable ({}); the leases of its last run expire after their TTL",
          node,
          file,
          e.getMessage());
      return List.of();
    }
  }

  /** Replaces the file, or deletes it if there are no batches. Gives up on a stalled disk. */
  public void save(List<Batch> batches) {
    Thread writer = Threads.daemon("leasehold-" + node + "-releases", () -> write(batches));
    if (!Threads.tryStart(writer)) {
      write(batches);
      return;
    }
    try {
      writer.join(WRITE_MILLIS_MAX);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(List<Batch> batches) {
    try {
      if (!batches.isEmpty()) {
        PlatformFiles.CURRENT.replace(file, encode(batches));
        LOG.info(
            "node {} has recorded its uncommitted releases; its next start frees those leases without waiting for their TTL",
            node);
      } else if (Files.exists(file)) {
        PlatformFiles.CURRENT.delete(file);
      }
    } catch (IOException e) {
      LOG.warn(
          "node {} cannot write {} ({}); its unreleased leases expire after their TTL",
          node,
          file,
          e.toString());
    }
  }

  private static byte[] encode(List<Batch> batches) {
    List<byte[]> encoded = batches.stream().map(CODEC::encode).toList();
    int size = encoded.stream().mapToInt(batch -> Integer.BYTES + batch.length).sum();
    ByteBuffer bytes = ByteBuffer.allocate(size + 2 * Integer.BYTES).putInt(FORMAT);
    encoded.forEach(batch -> bytes.putInt(batch.length).put(batch));
    return bytes.putInt(checksum(bytes.array())).array();
  }

  private static List<Batch> decode(byte[] content) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(content);
    int end = content.length - Integer.BYTES;
    if (end < Integer.BYTES || bytes.getInt(end) != checksum(content)) {
      throw new IOException("its checksum is wrong");
    }
    if (bytes.getInt() != FORMAT) {
      throw new IOException("its format is unknown to this release");
    }
    List<Batch> batches = new ArrayList<>();
    while (bytes.position() < end) {
      int length = bytes.getInt();
      if (length < 0 || length > end - bytes.position()) {
        throw new IOException("a batch is incomplete");
      }
      batches.add(CODEC.decode(bytes.slice(bytes.position(), length)));
      bytes.position(bytes.position() + length);
    }
    return batches;
  }

  private static int checksum(byte[] content) {
    CRC32 crc = new CRC32();
    crc.update(content, 0, content.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
