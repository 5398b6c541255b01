package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Uses every kind of file and connection that a cluster has: bootstrap, replication, snapshots,
 * adding a member by snapshot, forwarding, backup, restart and restore.
 */
record ClusterLifecycle(Path root, List<Member> members, UnaryOperator<StoreConfig> settings) {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final int LEASES = 12;

  /** Has characters that case conversion and legacy charsets change, and fills log segments. */
  private static final String NAME = "Iıİi-é-😀-" + "x".repeat(400);

  /** Returns n1, n2 and n3 on free ports of these hosts, which must resolve to loopback. */
  static List<Member> membersOn(String first, String second, String third) {
    return List.of(on("n1", first), on("n2", second), on("n3", third));
  }

  private static Member on(String id, String host) {
    return new Member(id, host, FreeMembers.named(id).port());
  }

  /** Resets the default locale midway, so run this in a {@link ChildJvm}. */
  void run() throws Exception {
    Path backup = root.resolve("backup.zip");
    try (StoreNode n1 = start("n1", 2);
        StoreNode n2 = start("n2", 2)) {
      fillAndPurge(n1, n2);
      try (StoreNode n3 = start("n3", 3)) {
        await()
            .atMost(LIMIT)
            .ignoreExceptions()
            .untilAsserted(() -> get(n2.addMember(members.get(2)), LIMIT));
        assertHasLeases(n3, 2);
        get(n3.backup(backup), LIMIT);
      }
    }
    assertThat(files()).allMatch(name -> name.matches("\\p{ASCII}*"));

    Locale.setDefault(Locale.US);
    try (StoreNode n1 = start("n1", 2);
        StoreNode n3 = start("n3", 3)) {
      assertHasLeases(n1, 3);
      assertHasLeases(n3, 4);
    }
    StoreConfig restored = StoreConfig.of("new", "n1", members.subList(0, 1), root.resolve("new"));
    WithoutWait.restore(backup, restored);
    try (StoreNode node = SingleNodes.start(restored)) {
      assertHasLeases(node, 5);
    }
  }

  /** Leaves no first log segment, so that a new member needs a snapshot. */
  private void fillAndPurge(StoreNode n1, StoreNode n2) {
    Client client = new Client(1);
    client.open(n1, TTL);
    for (int i = 1; i <= LEASES; i++) {
      client.call(n2, StoreCluster.acquire(NAME + i, TTL, i));
    }
    awaitAsserted(() -> {
      client.call(n1);
      get(n1.snapshot(), LIMIT);
      get(n2.snapshot(), LIMIT);
      assertThat(files()).noneMatch(name -> name.matches("log_(inprogress_)?0(-.*)?"));
    });
  }

  /** Lists file names; files may disappear meanwhile. */
  private List<String> files() {
    return names(root.toFile()).toList();
  }

  private static Stream<String> names(File directory) {
    return Stream.ofNullable(directory.listFiles())
        .flatMap(Stream::of)
        .flatMap(file -> Stream.concat(Stream.of(file.getName()), names(file)));
  }

  private static void assertHasLeases(StoreNode node, int session) throws Exception {
    var reading = get(node.readAt(new Client(session).open(node, TTL).index()), LIMIT);
    assertThat(reading.all().leases()).hasSize(LEASES);
    assertThat(reading.find(NAME + 1).leases()).hasSize(1);
  }

  private StoreNode start(String id, int listed) {
    StoreConfig config = StoreConfig.of("test", id, members.subList(0, listed), root.resolve(id));
    return StoreNode.start(
        settings
            .apply(config.withSnapshotLogBytes(4_096))
            .withBootstrap(LocalDate.now(ZoneOffset.UTC)));
  }
}
