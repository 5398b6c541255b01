package io.leasehold.lock;

import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.Optional;

/** One lease that all nodes contend for. It uses virtual time; threads wait in real time. */
final class SharedPrinter {

  static final Duration TTL = Duration.ofSeconds(10);

  private static final LeaseSettings PRINTER =
      LeaseSettings.of("printer", "a", TTL).withAcquireRetries(1);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);

  VirtualTime time() {
    return time;
  }

  InMemoryCluster cluster() {
    return cluster;
  }

  LeaseLock lockOf(String node) {
    return new LeaseLock(lease(node));
  }

  Lease lease(String node) {
    return cluster.node(node).lease(PRINTER);
  }

  Optional<LeaseStatus> stored() {
    return cluster.node("observer").inspector().find("printer").toCompletableFuture().join();
  }

  void awaitWaiters(int count) {
    await("waiters in the store's queue")
        .pollInterval(Duration.ofMillis(2))
        .until(() -> stored().map(LeaseStatus::waiters).orElse(0) == count);
  }
}
