package io.leasehold.store.member.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leasehold.store.core.Change;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.Waiter;
import io.leasehold.store.protocol.codec.RowCodec;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The buffer shows the latest rows, with as few reads and writes as possible. */
final class RowBufferTest {

  private static final SessionId ID = new SessionId(1, 2);
  private static final Holder HOLDER = new Holder(ID, "n1", "a");
  private static final HeldLease PRINTER = lease("printer", 1, List.of());

  @AutoClose private Database database;
  private Rows rows;
  private StoredNames names;
  private RowBuffer buffer;

  @BeforeEach
  void open(@TempDir Path folder) {
    database = Database.open(folder);
    rows = new Rows(database, database.latest());
    names = new StoredNames(rows);
    buffer = new RowBuffer(rows, names, new ClaimFloors());
  }

  @Test
  void absentRowIsReadOnce() {
    assertThat(buffer.leases.get("printer")).isEmpty();
    storeDirectly(PRINTER);
    assertThat(buffer.leases.get("printer")).isEmpty();

    buffer.clear();
    assertThat(buffer.leases.get("printer")).contains(PRINTER);
  }

  @Test
  void shortLivedLeaseIsNeverWritten() {
    add(new Change.PutLease(PRINTER));
    assertThat(buffer.leases.get("printer")).contains(PRINTER);
    add(new Change.RemoveLease("printer"));

    assertThat(writeOut()).isZero();
  }

  @Test
  void storedLeaseIsDeletedWithItsClaimEvenIfItWasGrantedAgainMeanwhile() {
    add(new Change.PutLease(PRINTER));
    assertThat(writeOut()).isEqualTo(2);
    buffer.clear();

    add(new Change.RemoveLease("printer"));
    add(new Change.PutLease(lease("printer", 2, List.of())));
    add(new Change.RemoveLease("printer"));

    assertThat(writeOut()).isEqualTo(2);
    assertThat(rows.lease("printer")).isEmpty();
    assertThat(claims()).isEmpty();
  }

  @Test
  void handOverKeepsTheWaitersClaim() {
    add(new Change.PutLease(lease("printer", 1, List.of(new Waiter(HOLDER, 1_000, 2, "")))));
    writeOut();
    assertThat(claims()).extracting(Claim::acquisitionId).containsExactly(1L, 2L);

    add(new Change.PutLease(lease("printer", 2, List.of())));

    assertThat(writeOut()).isEqualTo(2);
    assertThat(claims()).extracting(Claim::acquisitionId).containsExactly(2L);
  }

  @Test
  void rowThatWasNeverReadIsDeletedInCaseItIsStored() {
    add(new Change.PutNews(ID, List.of(new Event.Expired("printer", HOLDER, 7))));
    writeOut();
    buffer.clear();

    add(new Change.PutNews(ID, List.of()));
    assertThat(buffer.news.get(ID)).isEmpty();
    writeOut();

    assertThat(rows.news(ID)).isEmpty();
  }

  @Test
  void waitersAndValuesAddWeightUntilTheBufferIsCleared() {
    Waiter waiter = new Waiter(HOLDER, 1_000, 2, "v".repeat(1_024));
    add(new Change.PutLease(lease("printer", 1, Collections.nCopies(100, waiter))));
    assertThat(buffer.weight()).isEqualTo(501);
    assertThatIllegalStateException().isThrownBy(buffer::clear);

    writeOut();
    add(new Change.PutLease(PRINTER));
    assertThat(buffer.weight()).isEqualTo(501);

    writeOut();
    buffer.clear();
    assertThat(buffer.weight()).isZero();
  }

  @Test
  void nameFilterIsDueAfterManyReadsOfAbsentLeasesInASmallTable() {
    assertThat(names.isFilterDue(0)).isFalse();
    IntStream.range(0, StoredNames.MISSES_BEFORE_FILTER).forEach(i -> names.read("free-" + i));
    assertThat(names.isFilterDue(StoredNames.LEASES_SCANNED_MAX)).isTrue();

    names.buildFilter();
    assertThat(names.isFilterDue(0)).isFalse();
  }

  @Test
  void tableThatWasLargeGetsNoNameFilter() {
    IntStream.range(0, StoredNames.MISSES_BEFORE_FILTER).forEach(i -> names.read("free-" + i));

    assertThat(names.isFilterDue(StoredNames.LEASES_SCANNED_MAX + 1)).isFalse();
    assertThat(names.isFilterDue(0)).isFalse();
  }

  @Test
  void waiterThatTakesOverKeepsAllClaimsOfTheQueue() {
    Waiter second = new Waiter(HOLDER, 1_000, 2, "");
    add(
        new Change.PutLease(
            lease("printer", 1, List.of(second, new Waiter(HOLDER, 1_000, 3, "")))));
    writeOut();

    add(new Change.PutLease(lease("printer", 3, List.of(second))));
    writeOut();

    assertThat(claims()).extracting(Claim::acquisitionId).containsExactly(2L, 3L);
  }

  @Test
  void filterFindsEarlierAndLaterRowsAndSkipsRemovedOnes() {
    HeldLease later = lease("scanner", 2, List.of());
    storeDirectly(PRINTER);
    names.buildFilter();
    add(new Change.PutLease(later));
    writeOut();
    assertThat(names.read("printer")).contains(PRINTER);
    assertThat(names.read("scanner")).contains(later);

    add(new Change.RemoveLease("printer"));
    writeOut();
    storeDirectly(PRINTER);

    assertThat(names.read("printer")).isEmpty();
  }

  /** "Aa" and "BB" have the same hash code, so all these names share one counter. */
  @Test
  void filterHidesNoRowAfterItsCounterWasFull() {
    List<String> colliding =
        IntStream.range(512, 1_024)
            .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"))
            .toList();
    names.buildFilter();
    colliding.forEach(name -> add(new Change.PutLease(lease(name, 1, List.of()))));
    writeOut();

    for (String name : colliding) {
      assertThat(names.read(name)).isPresent();
      add(new Change.RemoveLease(name));
      writeOut();
    }
  }

  private void add(Change change) {
    buffer.add(List.of(change));
  }

  /** Returns the number of written rows. */
  private int writeOut() {
    AtomicInteger count = new AtomicInteger();
    database.write(batch -> {
      buffer.writeOut(batch);
      count.set(batch.count());
    });
    return count.get();
  }

  private List<Claim> claims() {
    return rows.claims(ID, KeyLayout.claims(ID), Long.MAX_VALUE, 10);
  }

  private void storeDirectly(HeldLease lease) {
    database.write(batch -> batch.put(KeyLayout.lease(lease.name()), new RowCodec().encode(lease)));
  }

  private static HeldLease lease(String name, long acquisitionId, List<Waiter> queue) {
    return new HeldLease(name, HOLDER, 7, 1_000, acquisitionId, OptionalLong.empty(), queue, "");
  }
}
