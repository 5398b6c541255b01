package io.leasehold.store.member.patches;

import static io.leasehold.store.member.patches.ScriptedPeer.START;
import static io.leasehold.store.member.patches.ScriptedPeer.at;
import static io.leasehold.store.member.patches.ScriptedPeer.configuration;
import static io.leasehold.store.member.patches.ScriptedPeer.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

/** Ratis forgets membership changes. See {@link PlainServer}. */
final class PlainRatisMembershipIT extends PlainRatisFixture {

  @Test
  void rejectedSnapshotChunkUndoesAMembershipChange() throws IOException {
    LogEntryProto before = configuration(1, 0, n1.three);
    n1.append(n1.in(2).append(START, 1, before, configuration(2, 1, n1.five)));

    InstallSnapshotRequestProto late = n1.snapshot(1, at(1, 0), before);

    assertThat(n1.raft().installSnapshot(late).getResult())
        .isEqualTo(InstallSnapshotResult.NOT_LEADER);
    assertThat(n1.voters()).isEqualTo(3);
  }

  @Test
  void repeatedAppendUndoesALaterMembershipChange() throws IOException {
    n1.append(n1.in(1).append(START, 0, configuration(1, 0, n1.three)));
    n1.append(n1.in(1).append(at(1, 0), 0, entry(1, 1), configuration(1, 2, n1.five)));

    n1.append(n1.in(1).append(at(1, 0), 0, entry(1, 1)));

    assertThat(n1.log().getLastEntryTermIndex()).isEqualTo(at(1, 2));
    assertThat(n1.voters()).isEqualTo(3);
  }

  @Test
  void truncatingAppendLosesItsOwnMembershipChange() throws IOException {
    n1.append(n1.in(1).append(START, 0, configuration(1, 0, n1.three), entry(1, 1)));

    n1.append(n1.in(2).append(at(1, 0), 1, configuration(2, 1, n1.five)));

    assertThat(n1.log().getLastEntryTermIndex()).isEqualTo(at(2, 1));
    assertThat(n1.voters()).isEqualTo(3);
  }

  /** The cluster grew before entry 10, and the leader of term 2 repeated its members at 15. */
  @Test
  void appendAfterASnapshotBringsBackTheMembershipFromBeforeIt() throws IOException {
    n1.append(n1.in(1).append(START, 0, configuration(1, 0, n1.three)));
    n1.install(n1.snapshot(2, at(1, 10), configuration(2, 15, n1.five)));
    assertThat(n1.voters()).isEqualTo(5);

    n1.append(n1.in(2).append(at(1, 10), 10, entry(1, 11)));

    assertThat(n1.voters()).isEqualTo(3);
  }
}
