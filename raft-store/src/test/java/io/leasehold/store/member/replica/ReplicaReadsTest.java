package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplicaReadsTest {

  @Test
  void concurrentDigestsShareOneThread(@TempDir Path folder) {
    StoreConfig config =
        StoreConfig.of("test", "n1", List.of(new Member("n1", "127.0.0.1", 7101)), folder);
    CompletableFuture<Void> allRequested = new CompletableFuture<>();
    try (RocksLeaseTable table = RocksLeaseTable.open(folder)) {
      VirtualTime time = new VirtualTime();
      CommitRequests commits = new CommitRequests(_ -> true, CompletableFuture::new, time);
      ReplicaReads reads =
          new ReplicaReads(config, table::reader, commits, CompletableFuture::new, time);
      List<CompletableFuture<Thread>> threads =
          Stream.generate(() -> reads.digestAt(5).thenApply(_ -> threadAfter(allRequested)))
              .limit(3)
              .toList();

      reads.applied(5);
      allRequested.complete(null);

      assertThat(threads.stream().map(CompletableFuture::join).distinct()).hasSize(1);
    }
  }

  private static Thread threadAfter(CompletableFuture<Void> gate) {
    gate.join();
    return Thread.currentThread();
  }
}
