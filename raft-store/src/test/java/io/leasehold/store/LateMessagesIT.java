package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.member.patches.ScriptedPeer.START;
import static io.leasehold.store.member.patches.ScriptedPeer.at;
import static io.leasehold.store.member.patches.ScriptedPeer.configuration;
import static io.leasehold.store.member.patches.ScriptedPeer.entries;
import static io.leasehold.store.member.patches.ScriptedPeer.entry;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.patches.ScriptedPeer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The test acts as the leaders of n1, whose membership must follow its log and snapshot. {@code
 * PlainRatisMembershipIT} and {@code PlainRatisSnapshotIT} show what Ratis alone does.
 */
final class LateMessagesIT {

  private static final Map<String, byte[]> SNAPSHOT_FILES = new TreeMap<>();

  /** The last entry of a real snapshot. It is of the first term, and later than entry 5. */
  private static TermIndex snapshotEnd;

  @TempDir Path root;
  private StoreCluster cluster;
  private RaftPort port;
  private List<RaftPeer> three;
  private List<RaftPeer> four;
  private List<RaftPeer> five;

  @BeforeAll
  static void takeSnapshot(@TempDir Path folder) throws Exception {
    try (StoreCluster single =
        StoreCluster.start(folder, List.of(FreeMembers.named("n1")), config -> config)) {
      StoreNode node = single.leader();
      for (int i = 1; i <= 8; i++) {
        new StoreCluster.Client(i).open(node, LIMIT);
      }
      StoreCluster.get(node.snapshot(), LIMIT);
      SnapshotInfo snapshot =
          RaftPort.divisionOf(node).orElseThrow().getStateMachine().getLatestSnapshot();
      snapshotEnd = snapshot.getTermIndex();
      for (FileInfo file : snapshot.getFiles()) {
        Path path = file.getPath();
        SNAPSHOT_FILES.put(
            path.getName(path.getNameCount() - 2) + "/" + path.getFileName(),
            Files.readAllBytes(path));
      }
    }
    assertThat(snapshotEnd.getTerm()).isEqualTo(1);
  }

  @BeforeEach
  void start() {
    Duration never = Duration.ofMinutes(1);
    cluster = StoreCluster.start(root, config -> config.withElectionTimeout(never, never));
    port = new RaftPort(cluster.member("n1"));
    List<RaftPeer> peers = new ArrayList<>();
    for (Member member : cluster.members()) {
      peers.add(peer(cluster.division(member.id()).getId().toString(), member));
    }
    for (String name : List.of("n4", "n5")) {
      peers.add(
          peer(
              peers.getFirst().getId().toString().replaceFirst("n1", name),
              FreeMembers.named(name)));
    }
    three = peers.subList(0, 3);
    four = peers.subList(0, 4);
    five = peers;
    awaitReady();
  }

  @AfterEach
  void stop() {
    port.close();
    cluster.close();
  }

  @Test
  void chunkOfADeposedLeaderDoesNotUndoAMembershipChange() {
    append(leader(1).append(START, 0, configuration(1, 0, three)));
    append(leader(2).append(at(1, 0), 2, configuration(2, 1, three), configuration(2, 2, five)));

    assertThat(port.send(snapshot(1, "late", configuration(1, 0, three)).getFirst()).getResult())
        .isEqualTo(InstallSnapshotResult.NOT_LEADER);

    assertThat(voters()).isEqualTo(5);
    restart();
    assertThat(voters()).isEqualTo(5);
  }

  @Test
  void lateChunkOfTheCurrentLeaderDoesNotUndoAMembershipChange() {
    append(leader(1).append(START, 0, configuration(1, 0, three), configuration(1, 1, five)));

    assertThat(port.send(snapshot(1, "late", configuration(1, 0, three)).getFirst()).getResult())
        .isEqualTo(InstallSnapshotResult.SUCCESS);

    assertThat(voters()).isEqualTo(5);
  }

  @Test
  @ResourceLock(RaftPort.WITHIN_APPEND)
  void repeatedAppendNeverShowsTheOlderMembership() {
    append(leader(1).append(START, 0, configuration(1, 0, three)));
    append(leader(1).append(at(1, 0), 0, entry(1, 1), configuration(1, 2, five)));
    RaftServer.Division division = cluster.division("n1");
    List<Integer> duringAppend = new CopyOnWriteArrayList<>();
    CodeInjectionForTesting.put(
        RaftPort.WITHIN_APPEND,
        (local, _, _) ->
            division.getId().equals(local)
                && duringAppend.add(division.getRaftConf().getCurrentPeers().size()));
    try {
      append(leader(1).append(at(1, 0), 0, entry(1, 1)));
    } finally {
      CodeInjectionForTesting.remove(RaftPort.WITHIN_APPEND);
    }

    assertThat(duringAppend).containsExactly(5);
    assertThat(voters()).isEqualTo(5);
  }

  @Test
  void truncationTakesBackAnUncommittedMembership() {
    append(leader(1).append(START, 0, configuration(1, 0, three), configuration(1, 1, five)));

    port.send(leader(2).append(at(1, 0), 0, entry(2, 1)));

    assertThat(voters()).isEqualTo(3);
  }

  @Test
  void truncatingAppendKeepsTheMembershipThatItCommits() {
    append(leader(1).append(START, 0, configuration(1, 0, three), entry(1, 1)));

    port.send(leader(2).append(at(1, 0), 2, configuration(2, 1, three), configuration(2, 2, five)));

    assertThat(log().getLastCommittedIndex()).isEqualTo(2);
    assertThat(voters()).isEqualTo(5);
  }

  /** The leader's configuration is later than its snapshot, and than the next append. */
  @Test
  void appendAfterASnapshotKeepsTheSnapshotsMembership() {
    long end = snapshotEnd.getIndex();
    append(leader(1).append(START, 0, configuration(1, 0, three)));
    install(snapshot(2, "only", configuration(2, end + 5, five)));

    append(leader(2).append(snapshotEnd, end, entry(1, end + 1)));

    assertThat(voters()).isEqualTo(5);
    restart();
    append(leader(2).append(at(1, end + 1), end, entry(1, end + 2)));
    assertThat(voters()).isEqualTo(5);
  }

  @Test
  void snapshotDiscardsAConflictingLogAndItsMembership() {
    long end = snapshotEnd.getIndex();
    append(leader(1).append(START, 0, configuration(1, 0, three)));
    append(leader(2).append(at(1, 0), 0, configuration(2, 1, five)));
    append(leader(2).append(at(2, 1), 0, entries(2, 2, end + 1)));
    append(leader(2).append(at(2, end + 1), 0, configuration(2, end + 2, five)));

    install(snapshot(3, "only", configuration(1, 4, four)));

    assertThat(voters()).isEqualTo(4);
    assertThat(log().getLastEntryTermIndex()).isNull();
    append(leader(3).append(snapshotEnd, end, entry(3, end + 1)));
    restart();
    assertThat(voters()).isEqualTo(4);
    assertThat(log().getStartIndex()).isEqualTo(end + 1);
  }

  @Test
  void lateSnapshotOfEntriesThatTheLogHasOnlyCommitsThem() {
    long end = snapshotEnd.getIndex();
    append(leader(1).append(START, 0, configuration(1, 0, three)));
    append(leader(1).append(at(1, 0), 0, entries(1, 1, end)));
    append(leader(1).append(snapshotEnd, 0, configuration(1, end + 1, five)));

    for (InstallSnapshotRequestProto chunk : snapshot(1, "late", configuration(1, 0, three))) {
      assertThat(port.send(chunk).getResult()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
    }

    assertThat(voters()).isEqualTo(5);
    assertThat(log().getLastCommittedIndex()).isEqualTo(end);
    assertThat(log().getFlushIndex()).isEqualTo(end + 1);
    append(leader(1).append(at(1, end + 1), end, entry(1, end + 2)));
  }

  @Test
  void chunkOfAnEarlierTransferDoesNotCountTowardTheCurrentOne() {
    List<InstallSnapshotRequestProto> earlier = snapshot(1, "a", configuration(1, 0, three));
    List<InstallSnapshotRequestProto> current = snapshot(1, "b", configuration(1, 0, three));
    port.send(earlier.get(0));
    port.send(current.getFirst());

    assertThatThrownBy(() -> port.send(earlier.get(1)))
        .hasMessageContaining("another snapshot transfer has started");

    install(current.subList(1, current.size()));
  }

  @Test
  void crashBeforeAnInstallationHasPurgedTheLogDoesNotBlockAppends() throws Exception {
    long end = snapshotEnd.getIndex();
    append(leader(1).append(START, 0, configuration(1, 0, three), entry(1, 1)));
    Path segment = current().resolve("log_inprogress_0");
    byte[] open = Files.readAllBytes(segment);
    install(snapshot(1, "only", configuration(1, 0, three)));

    cluster.stop("n1");
    Files.write(segment, open);
    restart();
    awaitReady();

    append(leader(1).append(snapshotEnd, end, entry(1, end + 1)));
  }

  @Test
  void memberThatCannotSaveItsMembershipStopsAndSavesItAfterARestart() throws Exception {
    Path saved = current().resolve("raft-meta.conf");
    // Ratis writes the file under this name first.
    Path obstacle = Files.createDirectories(current().resolve("raft-meta.conf.tmp"));
    RaftServer.Division failing = cluster.division("n1");

    append(leader(1).append(START, -1, configuration(1, 0, five), entry(1, 1)));
    // The member may stop before it responds.
    var _ = catchThrowable(() -> port.send(leader(1).append(at(1, 1), 1)));

    awaitUntil(() -> cluster.node("n1").status().failure().isPresent());
    assertThat(cluster.node("n1").status().failure().orElseThrow())
        .contains("the Raft server has stopped");
    assertThat(failing.getStateMachine().getLastAppliedTermIndex().getIndex()).isNegative();

    Files.delete(obstacle);
    Files.write(saved, new byte[0]); // What a full disk leaves.
    restart();
    awaitReady();
    assertThat(voters()).isEqualTo(5);
    append(leader(1).append(at(1, 1), 1));

    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(
            () -> LogEntryProto.parseFrom(Files.readAllBytes(saved)),
            configuration(1, 0, five)::equals);
  }

  @Test
  void memberDoesNotStartWithoutTheOnlyRecordOfItsMembership() throws Exception {
    long end = snapshotEnd.getIndex();
    Path saved = current().resolve("raft-meta.conf");
    install(snapshot(1, "first", configuration(1, 5, five)));
    append(leader(1).append(snapshotEnd, end + 1, entry(1, end + 1)));

    Files.delete(saved);

    awaitAsserted(() ->
        assertThat(cluster.node("n1").status().warning().orElse(""))
            .contains("needs for a restart", "raft-meta.conf"));
    cluster.stop("n1");
    assertNoStartWithout(saved);
  }

  @Test
  void logThatEndsBeforeTheSnapshotDoesNotSupplyTheMembership() throws Exception {
    Path saved = current().resolve("raft-meta.conf");
    append(leader(1).append(START, 0, configuration(1, 0, three), entry(1, 1)));
    Path segment = current().resolve("log_inprogress_0");
    byte[] open = Files.readAllBytes(segment);
    install(snapshot(1, "only", configuration(1, 5, five)));
    cluster.stop("n1");
    Files.write(segment, open);
    assertNoStartWithout(saved);

    // A later segment does not make up for the gap.
    Files.move(segment, segment.resolveSibling("log_0-1"));
    Files.write(
        segment.resolveSibling("log_inprogress_" + (snapshotEnd.getIndex() + 1)), new byte[0]);
    assertNoStartWithout(saved);
  }

  private void assertNoStartWithout(Path membership) throws Exception {
    Files.write(membership, new byte[0]);
    assertStartFails(() -> cluster.start("n1"), "raft-meta.conf is missing or damaged");

    Files.delete(membership);
    assertStartFails(() -> cluster.start("n1"), "raft-meta.conf is missing or damaged");
  }

  @Test
  void memberStartsAlthoughRatisHasSavedItsFirstMembersIncompletely() throws Exception {
    Path bootstrap = current().resolve("raft-meta.bootstrap");
    assertThat(bootstrap).isNotEmptyFile();
    Files.write(bootstrap, new byte[0]);

    restart();

    awaitReady();
    assertThat(voters()).isEqualTo(3);
  }

  @Test
  void memberStartsAlthoughItsMembersDifferFromThoseOfItsFirstStart() throws Exception {
    Path bootstrap = current().resolve("raft-meta.bootstrap");
    cluster.stop("n1");
    Files.write(bootstrap, configuration(0, 0, five).getConfigurationEntry().toByteArray());

    restart();

    awaitReady();
    assertThat(voters()).isEqualTo(3);
  }

  private Path current() {
    return cluster.division("n1").getRaftStorage().getStorageDir().getCurrentDir().toPath();
  }

  /** The leader of an odd term is n2, and that of an even term is n3. */
  private ScriptedPeer leader(long term) {
    return new ScriptedPeer(
        three.get(term % 2 == 1 ? 1 : 2).getId(), term, cluster.division("n1").getMemberId());
  }

  private List<InstallSnapshotRequestProto> snapshot(
      long term, String transfer, LogEntryProto configuration) {
    return leader(term).snapshot(transfer, snapshotEnd, SNAPSHOT_FILES, configuration);
  }

  private void append(AppendEntriesRequestProto request) {
    assertThat(port.send(request).getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  private void install(List<InstallSnapshotRequestProto> chunks) {
    for (InstallSnapshotRequestProto chunk : chunks) {
      assertThat(port.send(chunk).getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
    }
    awaitUntil(
        "n1 has installed the snapshot",
        () -> cluster.division("n1").getInfo().getLastAppliedIndex() == snapshotEnd.getIndex());
  }

  private void restart() {
    port.close();
    cluster.stop("n1");
    cluster.start("n1");
    port = new RaftPort(cluster.member("n1"));
  }

  /** Waits until n1 accepts requests, with one that is too old to have an effect. */
  private void awaitReady() {
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> port.send(leader(0).append(START, -1)).hasServerReply());
  }

  private int voters() {
    return cluster.division("n1").getRaftConf().getCurrentPeers().size();
  }

  private RaftLog log() {
    return cluster.division("n1").getRaftLog();
  }

  private static RaftPeer peer(String id, Member member) {
    return RaftPeer.newBuilder().setId(id).setAddress(member.address()).build();
  }
}
