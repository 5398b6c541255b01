package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.store.StoreCluster.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.files.SnapshotNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.util.function.CheckedConsumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All three members have the same damage, and a {@link LiteralOperator} deals with it. */
final class SameDamageIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final String OPEN_SEGMENT = ".*/log_inprogress_\\d+";

  /** Far ahead of the clock, so that a cluster without the old data would grant lower tokens. */
  private static final long TOKEN_FLOOR = 4_000_000_000_000_000L;

  private static final List<Grant> GRANTS = new ArrayList<>();

  @TempDir static Path intact;
  @TempDir Path root;

  private record Grant(String name, long token, long index) {}

  record Incident(String name, boolean losesGrants, CheckedConsumer<Path, IOException> damage) {
    @Override
    public String toString() {
      return name;
    }
  }

  /** Leaves two snapshots, a compacted log, later grants and an old backup. */
  @BeforeAll
  static void runACluster() throws Exception {
    List<Member> members = FreeMembers.three();
    for (int run = 1; run <= 3; run++) {
      try (StoreCluster cluster =
          StoreCluster.start(intact, members, own -> own.withFencingTokenFloor(TOKEN_FLOOR))) {
        grantTwenty(cluster);
        for (StoreNode node : cluster.nodes()) {
          get(node.snapshot(), LIMIT);
        }
        if (run == 1) {
          get(cluster.leader().backup(intact.resolve("leases.zip")), LIMIT);
        }
      }
    }
    // Without a leadership transfer on close, the last grants stay in the open segment.
    try (StoreCluster cluster =
        StoreCluster.start(intact, members, config -> config.withCloseTimeout(Duration.ZERO))) {
      grantTwenty(cluster);
    }
  }

  private static void grantTwenty(StoreCluster cluster) {
    StoreNode leader = cluster.leader();
    Client holder = new Client(GRANTS.size() + 1);
    holder.open(leader, TTL);
    for (int i = 1; i <= 20; i++) {
      String name = "held-" + GRANTS.size();
      BatchReply reply = holder.call(leader, acquire(name, TTL, i));
      GRANTS.add(new Grant(name, token(reply), reply.index()));
    }
    cluster.nodes().forEach(node -> cluster.awaitSameIndex(node, leader));
  }

  static Stream<Incident> incidents() {
    return Stream.of(
        new Incident(
            "cleanup job",
            false,
            dir -> delete(dir, "node.properties|.*/(raft-meta.*|CURRENT|OPTIONS.*)")),
        new Incident("zeroed identity", false, dir -> zeroEnd(dir, "node.properties")),
        new Incident(
            "damaged cluster name", false, dir -> editIdentity(dir, "cluster=t", "cluster=u")),
        new Incident("zeroed vote", false, dir -> zeroEnd(dir, ".*/raft-meta")),
        new Incident("no log", false, dir -> delete(dir, ".*/log_.*")),
        new Incident(
            "no snapshots", false, dir -> StoreCluster.delete(new FileTree(dir).find("sm"))),
        new Incident("no manifest in the table", false, dir -> delete(dir, "table/MANIFEST.*")),
        new Incident("no CURRENT anywhere", false, dir -> delete(dir, ".*/CURRENT")),
        new Incident("stale segment", false, SameDamageIT::addStaleSegment),
        new Incident("volatile write cache", true, SameDamageIT::loseLastWrites),
        new Incident("damaged shared table files", true, dir -> zeroEnd(dir, ".*\\.sst")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("incidents")
  void followingTheAdviceKeepsLeasesTokensAndRecoverableData(Incident incident) throws Exception {
    Path data = new FileTree(intact).copyTo(root.resolve("data")).root();
    for (String id : List.of("n1", "n2", "n3")) {
      incident.damage().accept(data.resolve(id));
    }
    LiteralOperator operator = new LiteralOperator(data, data.resolve("leases.zip"));
    long recoverable = operator.recoverableIndex("n1");

    try (StoreCluster cluster = operator.restoreService()) {
      StoreNode leader = cluster.leader();
      Client rival = new Client(1_000);
      rival.open(leader, TTL);
      Command[] acquires =
          IntStream.rangeClosed(0, GRANTS.size())
              .mapToObj(i ->
                  new Command.Acquire("held-" + i, "rival", TTL.toNanos(), i + 1, false, false))
              .toArray(Command[]::new);
      List<Reply> replies = rival.call(leader, acquires).replies();

      for (int i = 0; i < GRANTS.size(); i++) {
        Grant old = GRANTS.get(i);
        if (incident.losesGrants() && operator.hasOutwaited(old.index(), TTL)) {
          assertGreaterToken(replies.get(i));
        } else {
          assertThat(replies.get(i))
              .as(old.name())
              .isInstanceOfSatisfying(
                  Reply.HeldByOther.class, held -> assertThat(held.token()).isEqualTo(old.token()));
        }
      }
      assertGreaterToken(replies.get(GRANTS.size()));
    }
    assertThat(operator.recoverableIndex("n1")).isGreaterThanOrEqualTo(recoverable);
  }

  private static void assertGreaterToken(Reply reply) {
    assertThat(((Reply.Granted) reply).token()).isGreaterThan(GRANTS.getLast().token());
  }

  /** The table was last flushed for the newest snapshot, and the log lacks its last sector. */
  private static void loseLastWrites(Path dir) throws IOException {
    Path group = new FileTree(dir).find("sm").getParent();
    StoreCluster.delete(dir.resolve("table"));
    new FileTree(SnapshotNames.inGroup(group).lastEntry().getValue()).copyTo(dir.resolve("table"));
    zeroEnd(dir, OPEN_SEGMENT);
  }

  private static void addStaleSegment(Path dir) throws IOException {
    Path closed = new FileTree(dir).find("log_\\d+-\\d+");
    String name = closed.getFileName().toString().replaceAll("log_(\\d+).*", "log_inprogress_$1");
    Files.copy(closed, closed.resolveSibling(name));
  }

  private static void editIdentity(Path dir, String text, String damaged) throws IOException {
    Path file = dir.resolve("node.properties");
    Files.writeString(file, Files.readString(file).replace(text, damaged));
  }

  private static void zeroEnd(Path dir, String regex) throws IOException {
    for (Path file : files(dir, regex)) {
      byte[] bytes = Files.readAllBytes(file);
      Arrays.fill(bytes, Math.max(0, bytes.length - 512), bytes.length, (byte) 0);
      Files.write(file, bytes);
    }
  }

  private static void delete(Path dir, String regex) throws IOException {
    for (Path file : files(dir, regex)) {
      Files.delete(file);
    }
  }

  private static List<Path> files(Path dir, String regex) throws IOException {
    try (Stream<Path> all = Files.walk(dir)) {
      return all.filter(file -> dir.relativize(file).toString().matches(regex)).toList();
    }
  }
}
