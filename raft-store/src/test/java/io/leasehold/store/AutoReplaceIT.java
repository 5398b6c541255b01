package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.awaitWaiting;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.token;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.StoreNode;
import io.leasehold.testing.RecordedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The leader replaces members that have lost their data directories, and no others. */
@Execution(ExecutionMode.CONCURRENT)
final class AutoReplaceIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final Duration DELAY = Duration.ofSeconds(1);
  private static final Duration PROMISED = DELAY.plusSeconds(15);

  /** Longer than a replacement takes. */
  private static final Duration OBSERVED = Duration.ofSeconds(6);

  @AutoClose private static RecordedLog log;

  @TempDir Path root;
  @AutoClose private StoreCluster cluster;
  private final Client client = new Client(1);
  private BatchReply granted;

  @BeforeAll
  static void record() {
    log = RecordedLog.of("io.leasehold.audit");
  }

  /** Starts members with a unique name prefix, because concurrent tests share the log output. */
  private void start(String prefix, UnaryOperator<StoreConfig> options) {
    cluster = StoreCluster.startNamed(prefix, root, options);
    granted = client.hold(cluster.leader(), "held", TTL);
  }

  private static void awaitMember(StoreNode node) {
    await(node.node() + " is a member")
        .atMost(PROMISED)
        .until(() -> node.status().waitsFor().isEmpty());
  }

  private static void assertStaysOutside(StoreNode... nodes) {
    await()
        .during(OBSERVED)
        .atMost(LIMIT)
        .until(() -> Stream.of(nodes).allMatch(node -> node.status().waitsFor().isPresent()));
  }

  private void assertStillHeldOn(StoreNode node) throws Exception {
    long index = client.call(node).index();
    assertThat(StoreCluster.get(node.readAt(index), LIMIT).find("held").leases())
        .singleElement()
        .extracting(held -> held.lease().token())
        .isEqualTo(token(granted));
  }

  @Test
  void wipedMemberVotesAgainAndKeepsTheLeases() throws Exception {
    start("votes", AutoReplaceIT::replacing);
    String id = cluster.leader().node();

    StoreNode wiped = cluster.wipe(id);

    awaitMember(wiped);
    awaitUntil(() -> !log.linesWith(id + " has been replaced").isEmpty());
    String leader = cluster.leader().node();
    assertThat(log.linesWith(id + " has a new, empty data directory")).isNotEmpty();
    assertThat(log.linesWith("replacing member " + id))
        .singleElement()
        .asString()
        .contains("WARN", "caller: leader " + leader);
    cluster.stop(leader);
    assertStillHeldOn(wiped);
  }

  @Test
  void hourlyLimitSurvivesARollingRestart() throws Exception {
    start("limit", AutoReplaceIT::replacing);
    String id = cluster.follower().node();
    awaitMember(cluster.wipe(id));
    awaitUntil(() -> !log.linesWith(id + " has been replaced").isEmpty());
    for (Member member : cluster.members()) {
      if (!member.id().equals(id)) {
        cluster.stop(member.id());
        cluster.start(member.id());
        client.call(cluster.leader());
      }
    }
    // Lets both restarted members poll the replaced member, which is now the only one that knows of
    // the limit.
    await()
        .during(OBSERVED)
        .atMost(LIMIT)
        .until(() -> cluster.node(id).status().leader().isPresent());

    StoreNode again = cluster.wipe(id);

    awaitWaiting(again, "at most once an hour");
    awaitUntil(() -> !log.linesWith(id + " has a new, empty data directory, but").isEmpty());
    StoreNode other =
        cluster.nodes().stream().filter(node -> !node.node().equals(id)).findFirst().orElseThrow();
    awaitUntil(() -> other.status().memberWarnings().getOrDefault(id, "").contains("once an hour"));
    assertThat(log.linesWith("replacing member " + id)).hasSize(1);
    StoreCluster.get(other.addMember(cluster.member(id)), LIMIT);
    assertStillHeldOn(again);
  }

  @Test
  void wipingTwoOfThreeChangesNothingAndGrantsNothing() throws Exception {
    start("two", AutoReplaceIT::replacing);
    StoreNode survivor = cluster.leader();
    List<String> lost =
        cluster.members().stream()
            .map(Member::id)
            .filter(id -> !id.equals(survivor.node()))
            .toList();
    lost.forEach(cluster::stop);
    Path original = Files.move(cluster.folder(lost.get(0)), root.resolve("original"));

    StoreNode[] empty = {cluster.start(lost.get(0)), cluster.wipe(lost.get(1))};

    assertStaysOutside(empty);
    for (StoreNode node : cluster.nodes()) {
      assertThat(StoreCluster.attempt(node, new Client(2).batch(), 0)).isEmpty();
      assertThat(node.status().leader()).isEmpty();
    }
    assertThat(log.linesWith("replacing member two")).isEmpty();

    cluster.stop(lost.get(0));
    StoreCluster.delete(cluster.folder(lost.get(0)));
    Files.move(original, cluster.folder(lost.get(0)));
    cluster.start(lost.get(0));
    awaitMember(empty[1]);
    assertStillHeldOn(empty[1]);
  }

  @Test
  void removedMemberThatReturnsEmptyIsNotAdded() throws Exception {
    start("removed", AutoReplaceIT::replacing);
    String id = cluster.follower().node();
    StoreNode leader = cluster.leader();
    cluster.stop(id);
    StoreCluster.get(leader.removeMember(id), LIMIT);

    StoreNode returned = cluster.wipe(id);

    assertStaysOutside(returned);
    assertThat(leader.status().members()).extracting(Member::id).doesNotContain(id);
    assertThat(returned.status().waitsFor().orElseThrow()).contains("members add " + id);
  }

  @Test
  void directoryOfAFormerMemberIsNotAdded() throws Exception {
    start("former", AutoReplaceIT::replacing);
    String id = cluster.follower().node();
    cluster.stop(id);
    Path original = Files.move(cluster.folder(id), root.resolve("original"));
    StoreNode leader = cluster.leader();
    cluster.start(id);
    StoreCluster.get(leader.addMember(cluster.member(id)), LIMIT);
    cluster.stop(id);
    StoreCluster.delete(cluster.folder(id));
    Files.move(original, cluster.folder(id));
    int logged = log.linesWith(id + " has a new").size();

    StoreNode former = cluster.start(id);

    awaitUntil(() -> former.status().dismissed());
    assertThat(log.linesWith(id + " has a new")).hasSize(logged);
  }

  @Test
  void listenerReturnsOnlyAsAListener() throws Exception {
    start("role", AutoReplaceIT::replacing);
    Member extra = FreeMembers.named("role4");
    List<Member> all = Stream.concat(cluster.members().stream(), Stream.of(extra)).toList();
    StoreConfig voter = StoreConfig.of("test", extra.id(), all, root.resolve(extra.id()));
    try (StoreNode listener = StoreNode.start(replacing(voter.asListener()))) {
      StoreCluster.get(cluster.leader().addMember(extra), LIMIT);
      awaitMember(listener);
    }

    StoreCluster.delete(voter.folder());
    try (StoreNode wrongRole = StoreNode.start(replacing(voter))) {
      assertStaysOutside(wrongRole);
    }
    StoreCluster.delete(voter.folder());
    try (StoreNode listener = StoreNode.start(replacing(voter.asListener()))) {
      awaitMember(listener);

      assertStillHeldOn(listener);
      assertThat(listener.status().role()).isEqualTo(StoreStatus.Role.LISTENER);
      assertThat(cluster.leader().status().listeners()).containsExactly(extra.id());
    }
  }

  @Test
  void memberAddedAfterTheBootstrapIsReplacedDespiteAnInterruptedCatchUp() throws Exception {
    start("late", AutoReplaceIT::replacing);
    // Entries that precede the member's addition, and take a while to replicate.
    List<Command> filler = Collections.nCopies(500, new Command.Confirm("x".repeat(200), 1));
    for (int i = 0; i < 80; i++) {
      StoreCluster.propose(cluster.leader(), Batch.of(new SessionId(9, 9), 1, filler));
    }
    Member extra = FreeMembers.named("late4");
    List<Member> all = Stream.concat(cluster.members().stream(), Stream.of(extra)).toList();
    StoreConfig config = StoreConfig.of("test", extra.id(), all, root.resolve(extra.id()));
    try (StoreNode first = StoreNode.start(replacing(config))) {
      StoreCluster.get(cluster.leader().addMember(extra), LIMIT);
      awaitMember(first);
    }
    StoreCluster.delete(config.folder());
    String leader = cluster.leader().node();

    try (StoreNode interrupted = StoreNode.start(replacing(config))) {
      await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> interrupted.status().appliedIndex() > 0);
    }
    cluster.stop(leader);
    cluster.start(leader);

    try (StoreNode restarted = StoreNode.start(replacing(config))) {
      awaitUntil(() -> restarted.status().waitsFor().isEmpty());
      assertStillHeldOn(restarted);
    }
  }

  @Test
  void wipedMemberIsNotReplacedByDefault() throws Exception {
    start("off", own -> own);

    StoreNode wiped = cluster.wipe(cluster.follower().node());

    assertStaysOutside(wiped);
    assertThat(wiped.status().waitsFor().orElseThrow())
        .contains("members add")
        .doesNotContain("auto-replace-after");
  }

  private static StoreConfig replacing(StoreConfig own) {
    return own.withAutoReplaceAfter(DELAY);
  }
}
