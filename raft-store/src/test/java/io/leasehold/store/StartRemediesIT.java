package io.leasehold.store;

import static io.leasehold.store.SingleNodes.alone;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A failed start names its real cause, and a remedy that keeps the leases. */
final class StartRemediesIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir static Path original;
  @TempDir Path root;
  private FileTree data;

  @BeforeAll
  static void grantALease() throws Exception {
    try (StoreNode node = SingleNodes.start(alone("dev", original.resolve("n1")))) {
      Client client = new Client(1);
      client.hold(node, "held", TTL);
      get(node.backup(original.resolve("leases.zip")), LIMIT);
    }
  }

  @BeforeEach
  void copyTheDirectory() throws IOException {
    data = new FileTree(original.resolve("n1")).copyTo(root.resolve("n1"));
  }

  @Test
  void onlyVoterIsToldToRecover() throws IOException {
    Files.delete(data.find("raft-meta"));

    assertThatStartError(data.root())
        .contains("keep the data directory", "the only voter, so recover")
        .doesNotContain("empty", "aside", "replace");
  }

  /** A recovery beside a running majority would create a second cluster. */
  @Test
  void firstMemberOfAGrownClusterIsNotTakenForTheOnlyVoter() throws Exception {
    StoreConfig first = alone("dev", data.root());
    List<Member> both = List.of(first.self(), FreeMembers.named("n2"));
    try (StoreNode n1 = SingleNodes.start(first);
        StoreNode n2 = StoreNode.start(StoreConfig.of("dev", "n2", both, root.resolve("n2")))) {
      new Client(2).open(n1, TTL);
      get(n1.addMember(both.get(1)), LIMIT);
      new Client(3).open(n2, TTL);
    }
    Files.delete(data.find("raft-meta"));

    assertThatStartError(first).contains("if a majority runs").doesNotContain("the only voter");
  }

  @Test
  void lostIdentityIsNotTakenForAWrongPath() throws IOException {
    Files.delete(data.find("node.properties"));

    assertThatStartError(data.root())
        .contains("has lost its node.properties", "keep the data directory", "recover")
        .doesNotContain("another");
  }

  @Test
  void damagedNameIsNotTakenForAnotherMembers() throws IOException {
    Path file = data.find("node.properties");
    String intact = Files.readString(file);

    for (String key : List.of("cluster=", "node=")) {
      Files.writeString(file, intact.replace(key, key + "x"));
      assertThatStartError(data.root()).contains("node.properties is damaged", "recover");
    }
  }

  @Test
  void onlyASingleNodesDirectoryIsExplainedAsSuch() {
    List<Member> three = FreeMembers.three();
    Path ofThree = root.resolve("of-three");
    StoreNode.start(StoreConfig.of("dev", "n1", three, ofThree)).close();

    assertThatStartError(StoreConfig.of("shop", "n1", three, data.root()))
        .contains("belongs to cluster 'dev'", "startSingleNode", "a new data directory")
        .doesNotContain("use that name");
    assertThatStartError(StoreConfig.of("shop", "n1", three, ofThree)).contains("use that name");
  }

  @Test
  void segmentLeftByAnEarlierCopyIsNamed() throws Exception {
    Path stale = data.find("log_inprogress_0");
    byte[] firstPass = Files.readAllBytes(stale);
    assertHasTheLease(alone("dev", data.root())); // The new term closes the segment.
    Files.write(stale, firstPass);

    assertThatStartError(data.root())
        .contains(
            "stale or missing log segments", "log_inprogress_0", "rsync -a --delete --checksum");
  }

  @Test
  void interruptedRestoreSaysWhatToMove() throws Exception {
    Path backup = original.resolve("leases.zip");
    StoreConfig target = alone("new", root.resolve("new"));
    WithoutWait.restore(backup, target);
    Files.delete(target.folder().resolve("node.properties")); // It is written last.
    String remedy = "after an interrupted restore or recovery, move table out of it";

    assertThatStartError(target).contains(remedy);
    assertThatThrownBy(() -> WithoutWait.restore(backup, target)).hasMessageContaining(remedy);
    assertThatThrownBy(() -> WithoutWait.restore(backup, alone("new", data.root())))
        .hasMessageContaining("keep its contents")
        .hasMessageNotContaining("interrupted");

    Files.move(target.folder().resolve("table"), root.resolve("aside"));
    WithoutWait.restore(backup, target);
    assertHasTheLease(target);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void readOnlyVolumeAndLackOfInodesAreNotTakenForAWrongPathOrAFullDisk() throws Exception {
    Path volume = Files.createDirectory(root.resolve("volume"));
    assumeThat(run("mount", "-t", "tmpfs", "-o", "size=200m,nr_inodes=99", "tmpfs", "volume"))
        .as("only root can mount")
        .isZero();
    try {
      Path directory = data.copyTo(volume.resolve("n1")).root();
      assertThat(run("mount", "-o", "remount,ro", volume.toString())).isZero();
      assertThatStartError(directory).contains("mounted read-write").doesNotContain("configure");

      assertThat(run("mount", "-o", "remount,rw", volume.toString())).isZero();
      assertThat(run("sh", "-c", "cd volume && touch $(seq 99)")).isNotZero();
      // With each free inode, a later step of the start fails: ours, and then RocksDB's.
      for (int freed = 1; freed <= 3; freed++) {
        assertThatStartError(directory).contains("inodes", "quota").doesNotContain("is full");
        Files.delete(volume.resolve(Integer.toString(freed)));
      }

      assertThat(run("mount", "-o", "remount,nr_inodes=999", volume.toString())).isZero();
      assertHasTheLease(alone("dev", directory));
    } finally {
      assertThat(run("umount", "-l", volume.toString())).isZero();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void fileOfAnotherUserIsNamedWhicheverStepMeetsIt() throws Exception {
    assumeThat(System.getProperty("user.name")).as("only root can chown").isEqualTo("root");

    new ChildJvm(root).withFilePermissions().run(OtherOwner.class);
  }

  static final class OtherOwner {
    public static void main(String[] args) throws Exception {
      FileTree data = new FileTree(Path.of("n1").toAbsolutePath());
      var users = data.root().getFileSystem().getUserPrincipalLookupService();
      for (String name : List.of("log_inprogress_0", "node.flushed", "table")) {
        Path file = data.find(name);
        Files.setOwner(file, users.lookupPrincipalByName("nobody"));
        assertThatStartError(data.root()).contains(file + " belongs to nobody", "chown -R");
        Files.setOwner(file, users.lookupPrincipalByName("root"));
      }
      assertHasTheLease(alone("dev", data.root()));
    }
  }

  private static AbstractStringAssert<?> assertThatStartError(Path directory) {
    return assertThatStartError(alone("dev", directory));
  }

  private static AbstractStringAssert<?> assertThatStartError(StoreConfig config) {
    return assertThatThrownBy(() -> SingleNodes.start(config).close())
        .isInstanceOf(StoreStartException.class)
        .message();
  }

  private static void assertHasTheLease(StoreConfig config) throws Exception {
    try (StoreNode node = SingleNodes.start(config)) {
      long index = new Client(2).open(node, TTL).index();
      assertThat(get(node.readAt(index), LIMIT).all().leases()).hasSize(1);
    }
  }

  private int run(String... command) throws Exception {
    return new ProcessBuilder(command)
        .directory(root.toFile())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }
}
