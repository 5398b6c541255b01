package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** A member shares RocksDB's threads and the security providers with its application. */
final class HostLibrariesIT {

  @TempDir Path root;

  @Test
  void longFlushOfAnotherRocksDbDelaysOnlyTheSnapshot() throws Exception {
    new ChildJvm(root).run(BesideAnotherRocksDb.class);
  }

  static final class BesideAnotherRocksDb {
    public static void main(String[] args) throws Exception {
      StoreNode node = start();
      Client client = new Client(1);
      var _ = client.open(node, Duration.ofHours(1));
      LongFlush flush = new LongFlush();
      Options options = new Options().setCreateIfMissing(true).setListeners(List.of(flush));
      RocksDB other = RocksDB.open(options, "other");
      other.put(new byte[1], new byte[1]);
      other.flush(new FlushOptions().setWaitForFlush(false));
      flush.begun.join();

      // The member's periodic flush queues behind it, and then a snapshot needs another.
      apply(node, client, RocksLeaseTable.ENTRIES_PER_FLUSH + 1);
      CompletableFuture<Long> snapshot = node.snapshot().toCompletableFuture();
      awaitUntil(BesideAnotherRocksDb::isSnapshotFlushing);
      apply(node, client, RocksLeaseTable.ENTRIES_PER_FLUSH + 1);

      awaitUntil(snapshot::isCompletedExceptionally);
      assertThat(node.status().warning().orElseThrow()).contains("other RocksDB");
      flush.mayEnd.complete(null);
      awaitAsserted(() -> assertThat(node.snapshot()).succeedsWithin(LIMIT));
      node.close();
      other.close();
      options.close();
    }

    private static void apply(StoreNode node, Client client, int entries) {
      for (int i = 0; i < entries; i++) {
        assertThat(client.call(node).status()).isEqualTo(BatchReply.Status.APPLIED);
      }
    }

    private static boolean isSnapshotFlushing() {
      return Thread.getAllStackTraces().entrySet().stream()
          .filter(thread -> thread.getKey().getName().endsWith("-snapshot"))
          .flatMap(thread -> Arrays.stream(thread.getValue()))
          .anyMatch(frame -> frame.isNativeMethod() && frame.getMethodName().equals("flush"));
    }
  }

  /** Occupies the flush thread that all databases of a process share. */
  private static final class LongFlush extends AbstractEventListener {
    final CompletableFuture<Void> begun = new CompletableFuture<>();
    final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

    LongFlush() {
      super(EnabledEventCallback.ON_FLUSH_BEGIN);
    }

    @Override
    public void onFlushBegin(RocksDB database, FlushJobInfo job) {
      begun.complete(null);
      mayEnd.join();
    }
  }

  @Test
  void missingMd5IsNamed() throws Exception {
    new ChildJvm(root).run(WithoutMd5.class);
  }

  static final class WithoutMd5 {
    public static void main(String[] args) {
      Provider filtered = new ProviderWithoutMd5(Security.getProvider("SUN"));
      Security.removeProvider("SUN");
      Security.insertProviderAt(filtered, 1);

      assertStartFails(HostLibrariesIT::start, "lacks the algorithm MD5", "remote client");
    }
  }

  private static final class ProviderWithoutMd5 extends Provider {
    private static final long serialVersionUID = 1L;

    ProviderWithoutMd5(Provider all) {
      super("WithoutMd5", "1", "");
      for (Service service : all.getServices()) {
        if (!service.getAlgorithm().equals("MD5")) {
          List<String> aliases =
              service.getAlgorithm().equals("SHA-1") ? List.of("SHA", "SHA1") : List.of();
          putService(
              new Service(this, service.getType(), service.getAlgorithm(), "", aliases, null) {
                @Override
                public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                  return service.newInstance(parameter);
                }
              });
        }
      }
    }
  }

  private static StoreNode start() {
    return SingleNodes.start(
        StoreConfig.of("c", "n1", List.of(FreeMembers.named("n1")), Path.of("n1")));
  }
}
