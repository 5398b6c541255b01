package io.leasehold.raft;

import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A real three-node cluster for the tests of one class. Tests stop n1 and observe through n2. */
abstract class SharedCluster {

  static final Duration LIMIT = Duration.ofMinutes(1);

  static EmbeddedCluster cluster;

  @BeforeAll
  static void startCluster(@TempDir Path directory) {
    cluster = new EmbeddedCluster(directory, _ -> {});
  }

  @BeforeEach
  void restartStoppedNodes() {
    cluster.close();
    stored("n1", "ready");
  }

  @AfterAll
  static void stopCluster() {
    cluster.shutDown();
  }

  static Optional<LeaseStatus> stored(String name) {
    return stored("n2", name);
  }

  private static Optional<LeaseStatus> stored(String node, String name) {
    LeaseInspector inspector = cluster.node(node).inspector();
    return await()
        .atMost(LIMIT)
        .ignoreException(CompletionException.class)
        .until(() -> inspector.find(name).toCompletableFuture().join(), _ -> true);
  }

  static void awaitFree(String name) {
    await().atMost(LIMIT).until(() -> stored(name).isEmpty());
  }
}
