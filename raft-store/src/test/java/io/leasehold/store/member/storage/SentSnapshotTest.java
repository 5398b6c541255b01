package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verification of a snapshot before it is sent. */
final class SentSnapshotTest {

  private final VirtualTime time = new VirtualTime();

  @Test
  void snapshotIsVerifiedAgainBeforeALaterTransfer(@TempDir Path root) throws IOException {
    Path copy = root.resolve("copy");
    try (RocksLeaseTable table = RocksLeaseTable.open(root.resolve("table"))) {
      table.write(List.of(), 3, 12);
      table.checkpoint(copy);
    }
    SentSnapshot snapshot = new SentSnapshot(TermIndex.valueOf(3, 12), copy, List.of(), time);
    await("the first verification").ignoreExceptions().untilAsserted(snapshot::getFiles);

    Files.delete(copy.resolve("CURRENT"));
    time.advance(Duration.ofSeconds(5));

    assertThatIllegalStateException().isThrownBy(snapshot::getFiles);
    await("the second verification").until(snapshot::isDamaged);
  }
}
