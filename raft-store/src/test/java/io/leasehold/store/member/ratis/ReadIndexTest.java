package io.leasehold.store.member.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.ratis.ReadIndex.Commit;
import io.leasehold.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class ReadIndexTest {

  private static final long TERM = 4;

  private final VirtualTime time = new VirtualTime();
  private final FakeGroup group = new FakeGroup();
  private final ReadIndex reads = new ReadIndex("a", group, time, time);

  private record Question(String voter, CompletableFuture<Long> term) {}

  private static final class FakeGroup implements ReadIndex.Group {
    final List<Question> questions = new ArrayList<>();
    final List<CompletableFuture<Commit>> forwarded = new ArrayList<>();
    Set<String> voters = Set.of("a", "b", "c");
    boolean leads = true;
    long index = 10;

    @Override
    public long term() {
      return TERM;
    }

    @Override
    public Optional<ReadIndex.Lead> lead() {
      return Optional.of(new ReadIndex.Lead(commit(index), voters)).filter(_ -> leads);
    }

    @Override
    public CompletionStage<Long> askTerm(String voter) {
      questions.add(new Question(voter, new CompletableFuture<>()));
      return questions.getLast().term();
    }

    @Override
    public CompletionStage<Commit> askLeader(long ownTerm) {
      forwarded.add(new CompletableFuture<>());
      return forwarded.getLast();
    }
  }

  private static Commit commit(long index) {
    return new Commit(TERM, index, 0);
  }

  private void respond(int question, long term) {
    group.questions.get(question).term().complete(term);
  }

  @Test
  void leaderNeedsAQuorumInItsTerm() {
    group.voters = Set.of("a", "b", "c", "d", "e");
    CompletionStage<Commit> read = reads.confirm();

    respond(0, TERM);
    respond(1, TERM + 1);
    respond(2, TERM - 1);
    assertThat(read).isNotDone();
    respond(3, TERM);

    assertThat(read).isCompletedWithValue(commit(10));
  }

  @Test
  void deposedLeaderFails() {
    CompletionStage<Commit> read = reads.confirm();

    respond(0, TERM + 1);
    respond(1, TERM + 1);

    assertThat(read).isCompletedExceptionally();
  }

  @Test
  void leaderThatIsNoVoterDoesNotCountItself() {
    group.voters = Set.of("b");

    assertThat(reads.confirm()).isNotDone();
  }

  @Test
  void singleVoterAsksNobody() {
    group.voters = Set.of("a");

    assertThat(reads.confirm()).isCompletedWithValue(commit(10));
    assertThat(group.questions).isEmpty();
  }

  @Test
  void readsThatBeginDuringARoundShareTheNext() {
    CompletionStage<Commit> first = reads.confirm();
    group.index = 11;
    List<CompletionStage<Commit>> later = List.of(reads.confirm(), reads.confirm());

    respond(0, TERM);
    respond(1, TERM);
    assertThat(first).isCompletedWithValue(commit(10));
    assertThat(later).allSatisfy(read -> assertThat(read).isNotDone());
    respond(2, TERM);

    assertThat(later).allSatisfy(read -> assertThat(read).isCompletedWithValue(commit(11)));
    assertThat(group.questions).hasSize(3);
  }

  @Test
  void silentVoterIsAskedOncePerPause() {
    for (int round = 0; round < 3; round++) {
      var _ = reads.confirm();
      respond(round == 0 ? 0 : round + 1, TERM);
    }
    time.advance(ReadIndex.VOTER_PAUSE);
    var _ = reads.confirm();

    assertThat(group.questions).map(Question::voter).containsExactly("b", "c", "b", "b", "b", "c");
  }

  @Test
  void roundTimesOutAndItsLateResponseConfirmsNoOther() {
    group.leads = false;
    CompletionStage<Commit> first = reads.confirm();
    CompletionStage<Commit> second = reads.confirm();

    time.advance(ReadIndex.TIMEOUT);
    group.forwarded.getFirst().complete(commit(10));

    assertThat(first).isCompletedExceptionally();
    assertThat(second).isNotDone();
    group.forwarded.getLast().complete(commit(12));
    assertThat(second).isCompletedWithValue(commit(12));
  }

  @Test
  void followersOwnTermCompletesAQuorumOfThree() {
    assertThat(reads.confirmFor("b", TERM)).isCompletedWithValue(commit(10));
    assertThat(group.questions).isEmpty();
  }

  @Test
  void listenerOrFollowerOfAnotherTermCompletesNoQuorum() {
    assertThat(reads.confirmFor("listener", TERM)).isNotDone();
    assertThat(reads.confirmFor("b", TERM + 1)).isNotDone();
    assertThat(reads.confirmFor("a", TERM)).isNotDone();
  }

  @Test
  void followerConfirmsNothingForOthers() {
    group.leads = false;

    assertThat(reads.confirmFor("b", TERM)).isCompletedExceptionally();
    assertThat(group.forwarded).isEmpty();
  }
}
