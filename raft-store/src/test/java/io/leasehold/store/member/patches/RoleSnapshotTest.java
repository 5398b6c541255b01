package io.leasehold.store.member.patches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.apache.ratis.proto.RaftProtos.LeaderInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.util.Preconditions;
import org.junit.jupiter.api.Test;

final class RoleSnapshotTest {

  /** Imitates Ratis' role query on a leader of term 1, which throws unless {@code actual} is 1. */
  private static RoleInfoProto leader(String field, long actual) {
    Preconditions.assertSame(1L, actual, field);
    return RoleInfoProto.newBuilder().setLeaderInfo(LeaderInfoProto.getDefaultInstance()).build();
  }

  @Test
  void leaderThatHasSeenANewerTermIsNotReportedAsLeader() {
    assertThat(RoleSnapshot.of(() -> leader("currentTerm", 1)).hasLeaderInfo()).isTrue();
    assertThat(RoleSnapshot.of(() -> leader("currentTerm", 2)).hasLeaderInfo()).isFalse();
  }

  @Test
  void otherFailuresPropagate() {
    assertThatIllegalStateException().isThrownBy(() -> RoleSnapshot.of(() -> leader("index", 2)));
  }
}
