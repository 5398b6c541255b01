package io.leasehold.server.run;

import static io.leasehold.server.run.Runs.WAIT_LIMIT;
import static io.leasehold.server.run.Runs.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A one-member cluster with a client port, for tests of {@code run}. */
final class RunMember implements AutoCloseable {

  private final RaftLeases leases;
  private final int port;

  RunMember(Path data, int port) {
    this.port = port;
    this.leases =
        RaftLeases.start(
            MemberConfig.fromProperties(
                Map.of(
                    "leasehold.cluster",
                    "leasehold",
                    "leasehold.id",
                    "n1",
                    "leasehold.members",
                    "n1=127.0.0.1:" + FreePorts.find(1).getFirst(),
                    "leasehold.dir",
                    data.toString(),
                    "leasehold.client-port",
                    Integer.toString(port))));
    await().until(() -> leases.health().toCompletableFuture().join().serves());
  }

  int port() {
    return port;
  }

  Optional<LeaseStatus> status(String lease) {
    return leases.inspector().find(lease).toCompletableFuture().join();
  }

  List<LeaseStatus> startingWith(String prefix) {
    return leases.inspector().listPrefix(prefix, "", 100).toCompletableFuture().join();
  }

  Lease hold(String name) {
    Lease lease = leases.lease(LeaseSettings.of(name, "blocker", WAIT_LIMIT));
    assertThat(lease.acquire()).succeedsWithin(WAIT_LIMIT).isEqualTo(true);
    return lease;
  }

  void revoke(String lease, String reason) {
    long token = status(lease).orElseThrow().fencingToken();
    leases.inspector().revoke(lease, token, reason).toCompletableFuture().join();
  }

  /** Queues for the lease, and returns the processes that still run when it is granted. */
  CompletableFuture<List<ProcessHandle>> survivorsAtHandOver(
      String lease, List<ProcessHandle> tree) {
    var granted = leases.lease(LeaseSettings.of(lease, "next", WAIT_LIMIT)).acquire(WAIT_LIMIT);
    await()
        .until(() ->
            status(lease).filter(s -> s.waiters() == 1 || s.owner().equals("next")).isPresent());
    return granted
        .toCompletableFuture()
        .thenApply(acquired -> {
          assertThat(acquired).isTrue();
          return tree.stream().filter(ProcFs::isRunning).toList();
        });
  }

  @Override
  public void close() {
    leases.close();
  }
}
