package io.leasehold.store.member.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Change;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scans miss no row if they start at a page cursor or at a key from {@link ClaimFloors}. */
final class PagedScanTest {

  private static final SessionId SESSION = new SessionId(1, -1);
  private static final int STEP = ClaimFloors.REMOVALS_PER_STEP;

  @AutoClose private RocksLeaseTable table;

  @BeforeEach
  void open(@TempDir Path folder) {
    table = RocksLeaseTable.open(folder);
    write(List.of(new Change.PutSession(new Session(SESSION, "n1", 1, 1, 0, 1, 0, false))));
  }

  @Test
  void pagesContinueAfterTheirCursor() {
    put(1, 12);

    try (TableReader reader = table.reader()) {
      assertThat(reader.page("", "lease-1", 3))
          .extracting(reading -> reading.lease().name())
          .containsExactly("lease-10", "lease-11", "lease-2");
      ClaimPage first = reader.claims(SESSION, Optional.empty(), 9);
      ClaimPage last = reader.claims(SESSION, first.next(), 9);
      assertThat(first.held().holds()).hasSize(9);
      assertThat(last.held().holds()).extracting(Reply.Hold::token).containsExactly(10L, 11L);
      assertThat(last.next()).isEmpty();
    }
  }

  @Test
  void raisedFloorHidesNothingFromOlderReaders() {
    put(0, STEP + 1);

    try (TableReader older = table.reader()) {
      remove(0, STEP);

      assertThat(table.claims(SESSION)).containsExactly(claim(STEP));
      assertThat(older.claimsUpTo(SESSION, Long.MAX_VALUE, 1)).containsExactly(claim(0));
    }
  }

  @Test
  void newClaimBelowTheFloorIsFound() {
    put(0, STEP);
    remove(0, STEP);
    assertThat(table.claims(SESSION)).isEmpty();

    put(5, 6);

    assertThat(table.claims(SESSION)).containsExactly(claim(5));
  }

  private void put(int from, int to) {
    Holder holder = new Holder(SESSION, "n1", "a");
    List<Change> changes = new ArrayList<>();
    for (int i = from; i < to; i++) {
      changes.add(
          new Change.PutLease(
              new HeldLease("lease-" + i, holder, i, 1, i, OptionalLong.empty(), List.of(), "")));
    }
    write(changes);
  }

  private void remove(int from, int to) {
    // Opening a reader writes the buffered claims to RocksDB, so removing them leaves tombstones.
    table.reader().close();
    write(
        IntStream.range(from, to)
            .<Change>mapToObj(i -> new Change.RemoveLease("lease-" + i))
            .toList());
  }

  private void write(List<Change> changes) {
    table.write(changes, 1, table.appliedIndex() + 1);
  }

  private static Claim claim(int id) {
    return new Claim(SESSION, 1, "lease-" + id, id);
  }
}
