package io.leasehold.store.member.storage;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.FileTree;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.patches.files.LogTail;
import io.leasehold.store.member.patches.files.VoteFile;
import io.leasehold.store.member.storage.backup.BackupArchive;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Inputs that are too large for a fuzzer to reach. */
final class OversizedInputTest {

  private static final String MANIFEST =
      "format=1\ncluster=old\nterm=1\nindex=1\ntakenAtSeconds=0\nname=" + new UUID(0, 0) + "\n";

  @TempDir Path root;

  @Test
  void backupThatExpandsTooMuchIsNotUnpacked() throws IOException {
    assertNotRestored(backup(MANIFEST, 8 << 20), "expands to over 200 times its size");
  }

  @Test
  void backupThatUnderstatesASizeIsRejected() throws IOException {
    Path file = backup(MANIFEST, 8 << 20);
    byte[] zip = Files.readAllBytes(file);
    int sizeField = new String(zip, StandardCharsets.ISO_8859_1).lastIndexOf("PK\1\2") + 24;
    ByteBuffer.wrap(zip).order(ByteOrder.LITTLE_ENDIAN).putInt(sizeField, 100);

    assertNotRestored(Files.write(file, zip), "wrong size or checksum");
  }

  /** Only the end record is real: the list of files before it must not be read. */
  @ParameterizedTest
  @CsvSource({"65535, 300000000, 0", "65535, 300000000, 65535", "2, 300000000, 0", "10001, 999, 0"})
  void backupWithTooManyFilesIsRejectedByItsEndRecord(int files, int listBytes, int commentBytes)
      throws IOException {
    ByteBuffer end = ByteBuffer.allocate(22 + commentBytes).order(ByteOrder.LITTLE_ENDIAN);
    end.putInt(0x06054b50).putInt(0).putChar((char) files).putChar((char) files);
    end.putInt(listBytes).putInt(0).putChar((char) commentBytes);
    Path file = root.resolve("backup.zip");
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.seek(listBytes);
      sparse.write(end.array());
    }

    assertNotRestored(file, "exceeds the limit of 10000 files");
  }

  @Test
  void backupAtTheLimitOfFilesIsOpened() throws IOException {
    Path file = root.resolve("backup.zip");
    try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      zip.putNextEntry(new ZipEntry("backup.properties"));
      zip.write(MANIFEST.getBytes(StandardCharsets.UTF_8));
      for (int i = 1; i < 10_000; i++) {
        zip.putNextEntry(new ZipEntry("table/" + "x".repeat(95) + i));
      }
    }

    try (BackupArchive archive = new BackupArchive(file)) {
      assertThat(archive.manifest().cluster()).isEqualTo("old");
    }
  }

  @Test
  void backupManifestHasALimit() throws IOException {
    assertNotRestored(backup(MANIFEST + "#".repeat(16 << 10), 1), "exceeds the limit of 16384");
  }

  @Test
  void oversizedStateFilesAreNotReadIntoMemory() throws IOException {
    for (String name :
        new String[] {
          "node.properties",
          "node.term",
          "node.applied",
          "current/raft-meta",
          "current/log_inprogress_0"
        }) {
      Files.createDirectories(root.resolve(name).getParent());
      try (RandomAccessFile sparse = new RandomAccessFile(root.resolve(name).toFile(), "rw")) {
        sparse.setLength(1L << 31);
      }
    }

    assertThatThrownBy(() -> new VoteFile(root, root, "n1").restore(true))
        .hasMessageContaining("has lost its vote");
    assertThatThrownBy(() -> NodeIdentity.read(root, config(root)))
        .hasMessageContaining("larger than 1048576 bytes");
    assertThatThrownBy(() -> LogTail.repair(root)).hasMessageContaining("exceeds the limit");
    AppliedIndexFile applied = AppliedIndexFile.open(root);
    assertThat(applied.index()).isZero();
  }

  /** Every fourth offset looks like the start of a 2 MiB entry, each needing a checksum. */
  @Test
  void logFullOfPlausibleEntriesExhaustsTheSearchAndIsLeftUnchanged() throws IOException {
    ByteBuffer bytes =
        ByteBuffer.allocate(2_200_000).put("RaftLog1".getBytes(StandardCharsets.UTF_8));
    bytes.putInt(0xffffff07); // A length beyond the end of the file, as in a torn entry.
    while (bytes.hasRemaining()) {
      bytes.putInt(0xffff7f08);
    }
    Path segment = Files.createDirectory(root.resolve("current")).resolve("log_inprogress_0");
    Files.write(segment, bytes.array());

    LogTail.repair(root);

    assertThat(segment).hasSize(bytes.capacity());
  }

  private Path backup(String manifest, int tableBytes) throws IOException {
    Path file = root.resolve("backup.zip");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(new ZipEntry("backup.properties"));
      zip.write(manifest.getBytes(StandardCharsets.UTF_8));
      zip.putNextEntry(new ZipEntry("table/000001.sst"));
      zip.write(new byte[tableBytes]);
    }
    return file;
  }

  private void assertNotRestored(Path backup, String message) throws IOException {
    Path target = root.resolve("target");
    assertStartFails(() -> StoreNode.restore(backup, config(target)), message);
    assertThat(new FileTree(target).hashes()).isEmpty();
  }

  private static StoreConfig config(Path dir) {
    return StoreConfig.of("new", "n1", Member.parseAll("n1=127.0.0.1:7101"), dir);
  }
}
