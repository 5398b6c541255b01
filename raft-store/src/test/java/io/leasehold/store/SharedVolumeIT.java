package io.leasehold.store;

import static io.leasehold.store.SingleNodes.alone;
import static io.leasehold.store.StoreAssertions.assertServes;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.member.StoreInternals;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.FolderLock;
import io.leasehold.store.member.storage.LockHeartbeat;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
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

  private Path log;
  private Process owner;

  @AfterEach
  void killOwner() throws Exception {
    if (owner != null) {
      Files.deleteIfExists(root.resolve("partition"));
      owner.destroyForcibly().waitFor();
    }
  }

  @Test
  void secondProcessIsRefusedUntilTheFirstHasDied() throws Exception {
    startOwner();

    onOwnMount().run(Intruder.class);

    killOwner();
    onOwnMount().run(Successor.class);
  }

  @Test
  void ownerWhoseLockWasLostTakesItAgain() throws Exception {
    startOwner();
    partition();

    Files.delete(root.resolve("partition"));

    awaitLog("Input/output error");
    onOwnMount().run(Intruder.class);
    assertThat(askOwner()).contains("The owner still serves");
  }

  @Test
  void ownerStopsIfAnotherProcessCameWhileItsLockWasLost() throws Exception {
    startOwner();
    partition();
    onOwnMount().run(Visitor.class);

    Files.delete(root.resolve("partition"));

    awaitLog("another process has taken node.lock");
    assertThat(askOwner()).contains("The owner has stopped, and can restart: false");
  }

  @Test
  void pausedOwnerStopsOnlyIfAnotherProcessCameMeanwhile() throws Exception {
    startOwner();
    signalOwner("STOP");
    assertThat(LockHeartbeat.isSilent(root.resolve("share/n1/node.lock"))).isTrue();
    signalOwner("CONT");
    assertThat(LockHeartbeat.isSilent(root.resolve("share/n1/node.lock"))).isFalse();
    assertThat(askOwner()).contains("The owner still serves");

    signalOwner("STOP");
    onOwnMount().run(Visitor.class);
    signalOwner("CONT");

    awaitLog("another process has taken node.lock");
  }

  private void startOwner() throws Exception {
    Files.createDirectory(root.resolve("share"));
    Files.createDirectory(root.resolve("mount"));
    assumeThat(shell(UNSHARE + " " + MOUNT + " && command -v gcc"))
        .as("needs root, /dev/fuse, bindfs and gcc")
        .isZero();
    try (InputStream source = SharedVolumeIT.class.getResourceAsStream("lost-lock.c")) {
      Files.copy(source, root.resolve("lost-lock.c"));
    }
    assertThat(shell("gcc -shared -fPIC -o lost-lock.so lost-lock.c")).isZero();
    log = root.resolve("owner.log");
    owner =
        new ChildJvm(root)
            .after("PARTITION=$PWD/partition LD_PRELOAD=$PWD/lost-lock.so " + MOUNT)
            .through(UNSHARE.split(" "))
            .start(log, Owner.class.getName());
    awaitLog("The owner serves");
  }

  private void partition() throws Exception {
    Path file = Files.createFile(root.resolve("partition"));
    awaitUntil(() -> Files.size(file) > 0);
  }

  private void signalOwner(String signal) throws Exception {
    long jvm = owner.children().findFirst().orElseThrow().pid();
    assertThat(shell("kill -" + signal + " " + jvm)).isZero();
  }

  private String askOwner() throws Exception {
    owner.getOutputStream().write('?');
    owner.getOutputStream().flush();
    awaitLog("The owner has responded");
    return Files.readString(log);
  }

  private void awaitLog(String text) {
    await()
        .atMost(LIMIT.multipliedBy(4))
        .untilAsserted(() -> assertThat(log).content().contains(text));
  }

  private int shell(String command) throws Exception {
    return new ProcessBuilder("sh", "-c", command).directory(root.toFile()).start().waitFor();
  }

  @Test
  void localDiskHasNoHeartbeat() {
    Path directory = root.resolve("n1");
    try (StoreNode node = SingleNodes.start(alone("old", directory))) {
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
        while (System.in.read() >= 0) {
          if (node.status().failure().isPresent()) {
            System.out.println(
                "The owner has stopped, and can restart: " + new StoreInternals(node).canRestart());
          } else {
            assertServes(node);
            System.out.println("The owner still serves");
          }
          System.out.println("The owner has responded");
        }
      }
    }
  }

  static final class Intruder {
    public static void main(String[] args) {
      assertThatThrownBy(SharedVolumeIT::startOnShare)
          .hasMessageContaining("is in use by another node");
      assertThatThrownBy(() -> StoreNode.recover(Path.of("mount/n1"), alone("new", Path.of("n1"))))
          .hasMessageContaining("the source is in use");
    }
  }

  /** Takes the directory and leaves it, without disturbing the owner's other files. */
  static final class Visitor {
    public static void main(String[] args) throws Exception {
      FolderLock.take(Path.of("mount/n1")).orElseThrow().close();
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
    return SingleNodes.start(alone("old", Path.of("mount/n1")));
  }
}
