package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.process.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The setup of tests that delay the fsync calls of members' processes. Needs a C compiler. */
abstract class SlowDiskTestBase {

  @TempDir Path directory;
  LocalCluster cluster;
  private Shims shims;

  /** Creates {@link #cluster}, without starting it. */
  final void plan(int nodes) {
    shims = Shims.compile(directory);
    assumeTrue(shims.isAvailable(), "needs a C compiler");
    cluster =
        LocalCluster.of(directory, nodes)
            .with((id, node) -> node.under(shims.prefix(control(id), 1)));
  }

  /** A member with a stalled disk cannot shut down gracefully. */
  @AfterEach
  final void killMembers() {
    if (cluster != null) {
      cluster.killAll();
      cluster.close();
    }
  }

  /** Delays each fsync call of the members; 0 ends the fault. */
  final void delaySyncs(int millis, String... ids) throws Exception {
    for (String id : ids) {
      shims.setFsyncFault(control(id), millis == 0 ? "" : "delay " + millis);
    }
  }

  final void lead(String id) {
    eventually(() -> assertThat(cluster.client(id).transfer(id).join().leader()).isEqualTo(id));
  }

  static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
  }

  private Path control(String id) {
    return directory.resolve("control-" + id);
  }
}
