package io.leasehold.store.directory;

import io.leasehold.store.codec.RowCodec;
import io.leasehold.store.rocks.RocksLeaseTable;
import io.leasehold.store.rocks.TableException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;

/** Verifies copies of the table. */
final class SnapshotCheck {

  private SnapshotCheck() {}

  /**
   * Reads all of a copy of the table.
   *
   * @throws TableException if it is corrupt or ends at another entry
   */
  static void verify(Path copy, TermIndex at) {
    if (Files.notExists(copy.resolve("CURRENT"))) {
      throw TableException.corrupt("its file CURRENT is missing", null);
    }
    RowCodec.Applied found = RocksLeaseTable.verifyCopy(copy);
    if (!isOf(at, found)) {
      throw TableException.corrupt("it ends at entry " + found.index(), null);
    }
  }

  static boolean isOf(TermIndex at, RowCodec.Applied applied) {
    return at.getIndex() == applied.index() && at.getTerm() == applied.term();
  }
}
