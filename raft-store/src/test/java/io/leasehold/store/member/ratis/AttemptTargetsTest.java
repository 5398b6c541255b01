package io.leasehold.store.member.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.ratis.AttemptTargets.Target;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.junit.jupiter.api.Test;

class AttemptTargetsTest {

  private static final RaftGroupMemberId N3 =
      RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n3"), RaftGroupId.emptyGroupId());

  private Optional<String> leader = Optional.of("n3");
  private final AttemptTargets targets =
      new AttemptTargets(() -> leader, () -> List.of("n2", "n3"));

  @Test
  void retriesAtALeaderThatRejectsAsTheLeader() {
    for (Exception rejection :
        List.of(
            new LeaderNotReadyException(N3),
            new LeaderSteppingDownException("transfer"),
            new ResourceUnavailableException("full"),
            new StateMachineException("rejected"))) {
      assertThat(retryAfter(rejection)).as("%s", rejection).contains(new Target("n3", true));
    }
  }

  @Test
  void asksAnotherMemberAfterAnyOtherFailure() {
    for (Exception failure :
        List.of(
            new NotLeaderException(N3, null, List.of()),
            new ServerNotReadyException("closing"),
            new IOException("reset"))) {
      assertThat(retryAfter(failure)).as("%s", failure).contains(new Target("n2", false));
    }
  }

  @Test
  void returnsToASilentLeaderAfterTheOthers() {
    assertThat(attempt(0)).contains(new Target("n3", true));
    assertThat(attempt(1)).contains(new Target("n2", false));
    assertThat(attempt(2)).contains(new Target("n3", true));
  }

  @Test
  void followsAHintUntilTheLeaderChanges() {
    leader = Optional.empty();
    targets.suggest(Optional.of("n2"));
    assertThat(attempt(0)).contains(new Target("n2", true));

    targets.leaderChanged();
    assertThat(attempt(0)).isEmpty();
  }

  @Test
  void prefersTheHintOfADeposedLeaderUntilTheLeaderChanges() {
    notLeader("n3", Optional.of("n2"));
    assertThat(attempt(0)).contains(new Target("n2", true));
    assertThat(targets.knowsLeader()).isFalse();

    targets.leaderChanged();
    assertThat(attempt(0)).contains(new Target("n3", true));
    assertThat(targets.knowsLeader()).isTrue();
  }

  @Test
  void hintOfALaggingFollowerDoesNotOverrideTheKnownLeader() {
    notLeader("n2", Optional.of("n1"));

    assertThat(attempt(0)).contains(new Target("n3", true));
    assertThat(targets.knowsLeader()).isTrue();
  }

  @Test
  void deposedLeaderWithoutAHintKeepsTheFirstTurn() {
    notLeader("n3", Optional.empty());

    assertThat(attempt(0)).contains(new Target("n3", true));
    assertThat(attempt(1)).contains(new Target("n2", false));
  }

  @Test
  void returnsToADeposedLeaderThatLeadsAgain() {
    notLeader("n3", Optional.of("n2"));
    notLeader("n2", Optional.of("n3"));

    assertThat(attempt(0)).contains(new Target("n3", true));
    assertThat(targets.knowsLeader()).isTrue();
  }

  @Test
  void commitDisprovesALateRejection() {
    notLeader("n3", Optional.of("n2"));
    targets.committed("n3");

    assertThat(attempt(0)).contains(new Target("n3", true));
    assertThat(targets.knowsLeader()).isTrue();
  }

  @Test
  void commitReplacesAStaleHint() {
    notLeader("n3", Optional.of("n1"));
    targets.committed("n2");

    assertThat(attempt(0)).contains(new Target("n2", true));
  }

  private void notLeader(String member, Optional<String> hint) {
    targets.suggest(hint);
    targets.failed(Optional.empty(), member, new NotLeaderException(N3, null, List.of()));
  }

  private Optional<Target> retryAfter(Exception failure) {
    targets.failed(Optional.empty(), attempt(0).orElseThrow().member(), failure);
    return attempt(1);
  }

  private Optional<Target> attempt(int number) {
    return targets.choose(Optional.empty(), number);
  }
}
