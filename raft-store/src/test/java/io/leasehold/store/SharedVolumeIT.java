package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Each process has its own FUSE mount of one directory, so it sees no lock of another. */
@EnabledOnOs(OS.LINUX)
final class SharedVolumeIT {

  /** The mount is private, and its daemon ends with the JVM. */
  private static final String UNSHARE = "unshare --mount --pid --mount-proc --kill-child";

  private static final String MOUNT = "bindfs share mount";

  @TempDir Path root;

  @Test
  void secondProcessIsRefusedUntilTheFirstHasDied() throws Exception {
    Files.createDirectory(root.resolve("share"));
    Files.createDirectory(root.resolve("mount"));
    ProcessBuilder trial = new ProcessBuilder("sh", "-c", UNSHARE + " " + MOUNT);
    assumeThat(trial.directory(root.toFile()).start().waitFor())
        .as("needs root, /dev/fuse and bindfs")
        .isZero();

    Path log = root.resolve("owner.log");
    Process owner = onOwnMount().start(log, Owner.class.getName());
    try {
      await()
          .atMost(LIMIT.multipliedBy(4))
          .untilAsserted(() -> assertThat(log).content().contains("The owner serves"));

      onOwnMount().run(Intruder.class);
    } finally {
      owner.destroyForcibly().waitFor();
    }

    onOwnMount().run(Successor.class);
  }

  @Test
  void localDiskHasNoHeartbeat() {
    Path directory = root.resolve("n1");
    try (StoreNode node = SingleNodes.start(config("old", directory))) {
      assertServes(node);
    }

    assertThat(directory.resolve("node.lock")).isEmptyFile();
  }

  private ChildJvm onOwnMount() {
    return new ChildJvm(root).after(MOUNT).through(UNSHARE.split(" "));
  }

  static final class Owner {
    public static void main(String[] args) throws Exception {
      try (StoreNode node = startOnShare()) {
        assertServes(node);
        heartbeats().forEach(Thread::interrupt); // as an application may do to its thread group
        System.out.println("The owner serves");
        var _ = System.in.read();
      }
    }
  }

  static final class Intruder {
    public static void main(String[] args) {
      assertThatThrownBy(SharedVolumeIT::startOnShare)
          .hasMessageContaining("is in use by another node");
      assertThatThrownBy(() -> StoreNode.recover(Path.of("mount/n1"), config("new", Path.of("n1"))))
          .hasMessageContaining("the source is in use");
    }
  }

  static final class Successor {
    public static void main(String[] args) {
      try (StoreNode node = startOnShare()) {
        assertServes(node);
      }
      await().until(() -> heartbeats().isEmpty());
    }
  }

  private static List<Thread> heartbeats() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().contains("lock-heartbeat"))
        .toList();
  }

  private static StoreNode startOnShare() {
    return SingleNodes.start(config("old", Path.of("mount/n1")));
  }

  private static StoreConfig config(String cluster, Path directory) {
    return StoreConfig.of(cluster, "n1", List.of(FreeMembers.named("n1")), directory);
  }

  private static void assertServes(StoreNode node) {
    assertThat(new Client(System.nanoTime()).open(node, LIMIT).status())
        .isEqualTo(BatchReply.Status.APPLIED);
  }
}
