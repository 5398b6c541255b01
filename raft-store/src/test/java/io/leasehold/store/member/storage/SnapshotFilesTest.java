package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The installation of a snapshot as the table. */
final class SnapshotFilesTest {

  /** A link to another file system fails, as every link does on a volume without hard links. */
  @Test
  void snapshotIsInstalledWhereItsFilesCannotBeLinked(@TempDir Path root) throws IOException {
    Path memory = Path.of("/dev/shm");
    assumeTrue(
        Files.isWritable(memory) && !Files.getFileStore(memory).equals(Files.getFileStore(root)),
        "this test needs /dev/shm as a second file system; use Linux");
    SnapshotFiles files = new SnapshotFiles(root.resolve("unfinished"), new VirtualTime());
    files.open(root.resolve("snapshots"));
    try (RocksLeaseTable source = RocksLeaseTable.open(root.resolve("table"))) {
      source.write(List.of(), 1, 7);
      source.checkpoint(files.begin());
    }
    files.publish(TermIndex.valueOf(1, 7));
    Path elsewhere = Files.createTempDirectory(memory, "leasehold-test");

    try {
      files.install(elsewhere.resolve("table"));

      try (RocksLeaseTable installed = RocksLeaseTable.open(elsewhere.resolve("table"))) {
        assertThat(installed.appliedIndex()).isEqualTo(7);
      }
    } finally {
      PlatformFiles.CURRENT.deleteTree(elsewhere);
    }
  }
}
