package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.lock.LeaseScope;
import io.leasehold.store.FreeMembers;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SingleNodeIT {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path root;

  @Test
  void fencingTokensKeepIncreasingAfterARestart() throws Exception {
    long first = startAndAcquire();

    assertThat(startAndAcquire()).isEqualTo(first + 1);
  }

  private long startAndAcquire() throws Exception {
    try (RaftLeases leases = RaftLeases.startSingleNode(root.resolve("new/leases"));
        LeaseScope lease = LeaseScope.acquire(leases, "printer", MINUTE, MINUTE)) {
      return lease.fencingToken();
    }
  }

  @Test
  void backupIsRestoredIntoANewCluster() throws Exception {
    Path backup = root.resolve("backup.zip");
    long token;
    try (RaftLeases leases = RaftLeases.startSingleNode(root.resolve("old"));
        LeaseScope lease = LeaseScope.acquire(leases, "printer", MINUTE, MINUTE)) {
      token = lease.fencingToken();
      leases.backup(backup).toCompletableFuture().join();
    }
    RaftLeasesConfig config =
        RaftLeasesConfig.of("shop", "n1", FreeMembers.three().subList(0, 1), root.resolve("new"))
            .withRequestTimeout(MINUTE);

    RaftLeases.restore(backup, config);

    try (RaftLeases leases = RaftLeases.start(config)) {
      assertThat(leases.inspector().find("printer").toCompletableFuture().join())
          .hasValueSatisfying(status -> assertThat(status.fencingToken()).isEqualTo(token));
    }
  }
}
