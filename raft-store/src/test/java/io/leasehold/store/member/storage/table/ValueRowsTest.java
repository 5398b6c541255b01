package io.leasehold.store.member.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Change;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreMemory;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.core.StoredCheckpoint;
import io.leasehold.store.core.Waiter;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.codec.ClientCodec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values in the table. */
final class ValueRowsTest {

  private static final Holder HOLDER = new Holder(new SessionId(1, 2), "n1", "a");
  private static final String LONGEST = "v".repeat(1_024);

  @TempDir Path folder;

  private static HeldLease lease(String value, int waiters) {
    return new HeldLease(
        "printer",
        HOLDER,
        1,
        1,
        1,
        OptionalLong.empty(),
        Collections.nCopies(waiters, new Waiter(HOLDER, 1, 2, LONGEST)),
        value);
  }

  private void write(Change... entries) {
    try (RocksLeaseTable table = RocksLeaseTable.open(folder)) {
      for (Change change : entries) {
        table.write(List.of(change), 1, table.appliedIndex() + 1);
      }
    }
  }

  private int storedFormat() {
    try (Database database = Database.open(folder)) {
      return new Rows(database, database.latest()).format().orElseThrow();
    }
  }

  /** Replicas flush at different entries, and their digests include the format. */
  @Test
  void firstValueRaisesTheFormatEvenIfItsRowIsNeverFlushed() {
    write(new Change.PutLease(lease("", 0)));
    assertThat(storedFormat()).isEqualTo(1);

    write(new Change.PutLease(lease("", 1)), new Change.RemoveLease("printer"));
    assertThat(storedFormat()).isEqualTo(2);
  }

  /** An older release must not open a table whose rows it would ignore. */
  @Test
  void openGateRaisesTheFormatAndALaterValueDoesNotLowerIt() {
    write(
        new Change.PutState(
            StoreState.INITIAL.with(new StoreMemory(true, 0, 0, StoreMemory.CLOSED.ttls()))));
    assertThat(storedFormat()).isEqualTo(3);

    write(new Change.PutLease(lease("value", 0)));
    assertThat(storedFormat()).isEqualTo(3);
  }

  @Test
  void digestCoversTheTextOfACheckpoint() {
    List<String> digests = new ArrayList<>();
    for (String text : List.of("one", "two")) {
      try (RocksLeaseTable table = RocksLeaseTable.open(folder.resolve(text))) {
        table.write(List.of(new Change.PutCheckpoint(new StoredCheckpoint("a", text, 1, 0))), 1, 1);
        try (TableReader reader = table.reader()) {
          digests.add(reader.digest().sha256());
        }
      }
    }
    assertThat(digests).doesNotHaveDuplicates();
  }

  @Test
  void encodedPageEqualsTheEncodingOfTheDecodedLeases() {
    write(
        new Change.PutSession(new Session(HOLDER.session(), "n1", 1, 1, 0, 1, 0, false)),
        new Change.PutLease(named("a/plain", OptionalLong.empty())),
        new Change.PutLease(named("a/\u00fcber", OptionalLong.of(7))),
        new Change.PutLease(named("b/other", OptionalLong.empty())),
        new Change.PutLease(lease("holder", 3)),
        new Change.PutLease(named("printer/2", OptionalLong.empty())));

    try (RocksLeaseTable table = RocksLeaseTable.open(folder);
        TableReader reader = table.reader()) {
      List<LeaseReading> all = reader.leases();
      assertThat(reader.encodedPage(List.of("a/", "print"), "", 3, 0))
          .isEqualTo(ClientCodec.toProto(6, List.of(all.get(0), all.get(1), all.get(3))));
      assertThat(reader.encodedPage(List.of("a/", "b/"), "a/plain", 9, 0))
          .isEqualTo(ClientCodec.toProto(6, all.subList(1, 3)));
    }
  }

  @Test
  void pageExceedsItsLimitOnlyWhileItIsSmall() {
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.PutSession(new Session(HOLDER.session(), "n1", 1, 1, 0, 1, 0, false)));
    for (int i = 0; i < 400; i++) {
      changes.add(new Change.PutLease(named("short/" + i, OptionalLong.empty())));
      changes.add(new Change.PutLease(named("long/" + i + "x".repeat(500), OptionalLong.empty())));
    }
    try (RocksLeaseTable table = RocksLeaseTable.open(folder)) {
      table.write(changes, 1, 1);
      try (TableReader reader = table.reader()) {
        assertThat(reader.encodedPage(List.of("short/"), "", 10, 390).getLeasesCount())
            .isEqualTo(390);
        assertThat(reader.encodedPage(List.of("long/"), "", 380, 390).getLeasesCount())
            .isEqualTo(380);
        assertThat(reader.encodedPage(List.of("long/", "short/"), "", 10, 390).getSerializedSize())
            .isBetween(
                ClientProtocol.EXTENDED_PAGE_BYTES, ClientProtocol.EXTENDED_PAGE_BYTES + 2_000);
      }
    }
  }

  private static HeldLease named(String name, OptionalLong revokedExpiry) {
    return new HeldLease(name, HOLDER, 2, 3, 4, revokedExpiry, List.of(), "");
  }

  @Test
  void fullQueueIsStoredButOnlyCountedInPages() {
    HeldLease full = lease("holder", 1_000);
    write(
        new Change.PutSession(new Session(HOLDER.session(), "n1", 1, 1, 0, 1, 0, false)),
        new Change.PutLease(full));

    try (RocksLeaseTable table = RocksLeaseTable.open(folder);
        TableReader reader = table.reader()) {
      assertThat(table.lease("printer")).contains(full);
      assertThat(reader.page("print", "", 5))
          .containsExactly(new LeaseReading(lease("holder", 0), 1, 1_000));
    }
  }
}
