package io.leasehold.store.member.patches;

import static io.leasehold.store.member.patches.ScriptedPeer.START;
import static io.leasehold.store.member.patches.ScriptedPeer.at;
import static io.leasehold.store.member.patches.ScriptedPeer.configuration;
import static io.leasehold.store.member.patches.ScriptedPeer.entries;
import static io.leasehold.store.member.patches.ScriptedPeer.entry;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

/** Defects in Ratis' installation of snapshots. See {@link PlainServer}. */
final class PlainRatisSnapshotIT extends PlainRatisFixture {

  /** As the leader, the server would replicate these entries, which were never committed. */
  @Test
  void snapshotLeavesConflictingEntriesBelowTheCommitIndex() throws IOException {
    n1.append(n1.in(1).append(START, -1, entries(1, 0, 12)));

    n1.install(snapshot(at(2, 10)));

    assertThat(n1.log().getLastCommittedIndex()).isEqualTo(10);
    assertThat(n1.log().getTermIndex(10)).isEqualTo(at(1, 10));
  }

  @Test
  void snapshotOfEntriesThatTheLogHasMovesTheFlushIndexBack() throws IOException {
    n1.append(n1.in(2).append(START, -1, entries(2, 0, 12)));

    n1.install(snapshot(at(2, 10)));

    assertThat(n1.log().getLastEntryTermIndex()).isEqualTo(at(2, 12));
    assertThat(n1.log().getFlushIndex()).isEqualTo(10);
  }

  @Test
  void interleavedTransfersPublishASnapshotThatLacksAFile() throws IOException {
    Map<String, byte[]> files =
        new TreeMap<>(Map.of("2_10", new byte[1], "middle", new byte[1], "tail", new byte[1]));
    LogEntryProto members = configuration(2, 0, n1.three);
    List<InstallSnapshotRequestProto> earlier = n1.in(2).snapshot("a", at(2, 10), files, members);
    List<InstallSnapshotRequestProto> current = n1.in(2).snapshot("b", at(2, 10), files, members);

    for (var chunk : List.of(earlier.get(0), current.get(0), earlier.get(1), current.get(2))) {
      n1.install(chunk);
    }

    assertThat(n1.file("sm/tail")).exists();
    assertThat(n1.file("sm/middle")).doesNotExist();
  }

  @Test
  void snapshotThatArrivesDuringAnInstallationIsSkipped() throws IOException {
    n1.reload = new CompletableFuture<>();
    n1.install(snapshot(at(2, 10)));
    awaitUntil(() -> !n1.loaded.isEmpty());
    n1.install(snapshot(at(2, 20)));
    n1.reload.complete(null);

    n1.append(n1.in(2).append(at(2, 20), 21, entry(2, 21)));

    awaitUntil(() -> n1.division().getInfo().getLastAppliedIndex() == 21);
    assertThat(n1.loaded).containsExactly(10L);
  }

  /** Recreates the state after the first of the two renames that publish a snapshot. */
  @Test
  void crashDuringAnInstallationLosesThePreviousSnapshot() throws IOException {
    n1.install(snapshot(at(2, 10)));
    awaitUntil(() -> !n1.loaded.isEmpty());
    n1.stop();
    Files.move(n1.file("sm"), n1.file("sm.tmp20260101-120000_000"));

    n1.start();

    assertThat(n1.grants(n1.in(3).vote(at(1, 0)))).as("votes for a log without entry 10").isTrue();
  }

  private InstallSnapshotRequestProto snapshot(TermIndex last) {
    return n1.snapshot(2, last, configuration(2, 0, n1.three));
  }
}
