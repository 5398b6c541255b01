package io.leasehold.raft;

import io.leasehold.contract.ContractCluster;
import io.leasehold.contract.LeaseContract;
import io.leasehold.testing.LocksPerRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The contract tests on real three-node clusters, in which each test may fail one node. The tests
 * mostly wait, so four clusters run in parallel, each with one test at a time.
 */
@Execution(ExecutionMode.CONCURRENT)
final class RaftLeasesIT extends LeaseContract {

  private static final int CLUSTERS = 4;

  @TempDir static Path directory;

  private static final List<EmbeddedCluster> STARTED = new ArrayList<>();
  private static final BlockingQueue<EmbeddedCluster> IDLE = new LinkedBlockingQueue<>();

  /** Starts all clusters first, because a later one could take the port of a crashed node. */
  @BeforeAll
  static void start() {
    for (int i = 0; i < CLUSTERS; i++) {
      EmbeddedCluster cluster = new EmbeddedCluster(directory.resolve("cluster-" + i), IDLE::add);
      cluster.awaitLeader();
      STARTED.add(cluster);
      IDLE.add(cluster);
    }
  }

  @Override
  protected ContractCluster newCluster() {
    try {
      return IDLE.take();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the test was interrupted", e);
    }
  }

  @AfterAll
  static void shutDown() {
    STARTED.forEach(EmbeddedCluster::shutDown);
    STARTED.clear();
    IDLE.clear();
  }

  @Test
  void locksOfOneOwnerExcludeEachOther() {
    LocksPerRequest.assertExclusive(scene());
  }
}
