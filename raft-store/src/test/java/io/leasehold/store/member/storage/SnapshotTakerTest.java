package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pace of snapshots, and failures that degrade health without stopping the member. */
final class SnapshotTakerTest implements SnapshotTaker.Log {

  private final VirtualTime time = new VirtualTime();
  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
  private volatile long flushed = Long.MAX_VALUE;
  private RocksLeaseTable table;
  private SnapshotTaker taker;

  @BeforeEach
  void open(@TempDir Path root) throws IOException {
    table = RocksLeaseTable.open(root.resolve("table"));
    SnapshotFiles files = new SnapshotFiles(root.resolve("unfinished"), time);
    files.open(root.resolve("snapshots"));
    SnapshotSchedule schedule = new SnapshotSchedule(1 << 20, Duration.ofHours(1), time);
    taker =
        new SnapshotTaker(
            "n1", () -> table, files, schedule, this, (_, cause) -> fatal.add(cause), time);
  }

  @AfterEach
  void close() {
    taker.close();
    table.close();
    assertThat(fatal).isEmpty();
  }

  @Test
  void stalledSnapshotIsReportedUntilItCompletes() {
    table.write(List.of(), 1, 1);
    flushed = 0;
    CompletableFuture<Long> taken = taker.take();
    assertThat(taker.lastFailure()).isEmpty();

    time.advance(Duration.ofSeconds(10));
    assertThat(taken).isCompletedExceptionally();
    assertThat(taker.lastFailure()).get().asString().contains("no snapshot was taken within");

    flushed = 1;
    await()
        .dontCatchUncaughtExceptions()
        .atMost(Duration.ofSeconds(30))
        .until(() -> taker.lastFailure().isEmpty());
  }

  @Test
  void snapshotThatCannotBeFoundIsReportedUntilOneSucceeds() {
    table.write(List.of(), -1, 1); // gives the directory a name that is not recognized

    assertThatThrownBy(taker.take()::join).hasMessageContaining("cannot be found");
    assertThat(taker.lastFailure()).get().asString().contains("cannot be found");

    table.write(List.of(), 1, 2);
    assertThat(taker.take().join()).isEqualTo(2);
    assertThat(taker.lastFailure()).isEmpty();
  }

  @Test
  void requestsShareOneSnapshotAfterARestInProportionToTheLast() {
    takeFor(Duration.ofMillis(100));
    table.write(List.of(), 1, 2);
    List<CompletableFuture<Long>> requests = List.of(taker.request(), taker.request());

    time.advance(Duration.ofMillis(899));
    table.write(List.of(), 1, 3);
    assertThat(requests).noneMatch(CompletableFuture::isDone);
    time.advance(Duration.ofMillis(1));

    assertThat(requests).extracting(CompletableFuture::join).containsExactly(3L, 3L);
  }

  @Test
  void stopFailsAWaitingRequest() {
    takeFor(Duration.ofSeconds(1));
    CompletableFuture<Long> request = taker.request();

    taker.stop();

    assertThat(request).isCompletedExceptionally();
  }

  private void takeFor(Duration duration) {
    table.write(List.of(), 1, 1);
    flushed = 0;
    CompletableFuture<Long> taken = taker.request();
    time.advance(duration);
    flushed = Long.MAX_VALUE;
    assertThat(taken.join()).isEqualTo(1);
  }

  @Override
  public long flushedIndex() {
    return flushed;
  }

  @Override
  public long sharedIndex() {
    return Long.MAX_VALUE;
  }

  @Override
  public void purge(long index) {}
}
