package io.leasehold.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.vertx.LeaseLocks;
import io.vertx.core.Completable;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.test.fakecluster.FakeClusterManager;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.runner.JUnitCore;
import org.junit.runner.Result;
import org.junit.runner.notification.Failure;

/**
 * Vert.x's suite for clustered locks on real Raft. It is written for JUnit 4. Its two tests of a
 * node's departure are disabled upstream; here a lock outlives its Vert.x instance by design.
 */
final class VertxLockSuiteIT {

  private static volatile List<LeaseProvider> providers = List.of();

  @Test
  void suitePassesOnMembersAndOnRemoteClients(@TempDir Path directory) {
    try (Deployment deployment = new Deployment(directory)) {
      for (Deployment.Kind kind : Deployment.Kind.values()) {
        providers = deployment.providers(kind);

        Result result = JUnitCore.runClasses(Suite.class);

        assertThat(result.getFailures()).map(Failure::getTrace).as("%s", kind).isEmpty();
        assertThat(result.getRunCount()).isGreaterThanOrEqualTo(15);
      }
      LeaseProvider observer = providers.getFirst();
      assertThat(observer.inspector().list().toCompletableFuture().join())
          .as("the locks that the suite never releases")
          .isNotEmpty();
    }
  }

  /** Gives each of the suite's three Vert.x nodes a provider of its own. */
  public static final class Suite extends ClusteredAsynchronousLockTest {
    private final String prefix = UUID.randomUUID() + "/";
    private int nodes;

    @Override
    protected ClusterManager getClusterManager() {
      return new LeasedCluster(providers.get(nodes++ % providers.size()), prefix);
    }
  }

  /** Vert.x's cluster in memory, with its locks replaced by leases. */
  private static final class LeasedCluster extends FakeClusterManager {

    /**
     * The lower limit on lock timeouts. One test expects a hand-over within 10 ms, which a quorum
     * cannot promise.
     */
    private static final long SHORTEST_WAIT_MILLIS = 1_000;

    private final LeaseProvider leases;
    private final String prefix;
    private @Nullable LeaseLocks locks;

    LeasedCluster(LeaseProvider leases, String prefix) {
      this.leases = leases;
      this.prefix = prefix;
    }

    @Override
    public void init(Vertx vertx) {
      super.init(vertx);
      locks = new LeaseLocks(vertx, leases, LeaseSettings.of("suite", "a", Duration.ofSeconds(30)));
    }

    @Override
    public void getLockWithTimeout(String name, long timeout, Completable<Lock> result) {
      requireNonNull(locks)
          .getLockWithTimeout(prefix + name, Math.max(timeout, SHORTEST_WAIT_MILLIS))
          .onComplete(result);
    }
  }
}
