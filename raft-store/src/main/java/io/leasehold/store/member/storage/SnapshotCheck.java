package io.leasehold.store.member.storage;

import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.protocol.codec.RowCodec;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;

/** Verifies copies of the table. */
public final class SnapshotCheck {

  private SnapshotCheck() {}

  /**
   * Reads all of a copy of the table.
   *
   * @throws TableException if it is corrupt or ends at another entry
   */
  public static void verify(Path copy, TermIndex at) {
    if (Files.notExists(copy.resolve("CURRENT"))) {
      throw TableException.corrupt("its file CURRENT is missing", null);
    }
    RowCodec.Applied found = RocksLeaseTable.verifyCopy(copy);
    if (!isOf(at, found)) {
      throw TableException.corrupt("it ends at entry " + found.index(), null);
    }
  }

  public static boolean isOf(TermIndex at, RowCodec.Applied applied) {
    return at.getIndex() == applied.index() && at.getTerm() == applied.term();
  }
}
