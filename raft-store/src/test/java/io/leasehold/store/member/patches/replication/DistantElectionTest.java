package io.leasehold.store.member.patches.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.member.patches.election.LeaderWatch;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Two followers at random distances elect a successor to their dead leader, in virtual time. */
final class DistantElectionTest {

  private static final List<Member> MEMBERS = Member.parseAll("n1=h:1,n2=h:2,n3=h:3");
  private static final String LEADER = "n3";

  @Test
  void exactlyOneFollowerCampaignsAndItHasTheNewestLog() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      int between = random.nextInt(1, 251);
      int first = random.nextInt(1, 251);
      // Routes obey the triangle inequality.
      int second = random.nextInt(Math.abs(first - between), Math.min(250, first + between) + 1);
      Election election = new Election(random, between);
      Follower n1 = election.add("n1", first, random.nextInt(2));
      Follower n2 = election.add("n2", second, random.nextInt(2));

      election.followers.forEach(Follower::leaderDies);
      election.time.advance(Duration.ofSeconds(5));

      assertThat(election.candidates).as("seed %s", seed).hasSize(1);
      assertThat(election.candidates.getFirst().lastIndex)
          .as("seed %s", seed)
          .isEqualTo(Math.max(n1.lastIndex, n2.lastIndex));
    }
  }

  private static final class Election {
    final VirtualTime time = new VirtualTime();
    final List<Follower> followers = new ArrayList<>();
    final List<Follower> candidates = new ArrayList<>();
    final Random random;
    final int betweenMillis;

    Election(Random random, int betweenMillis) {
      this.random = random;
      this.betweenMillis = betweenMillis;
    }

    Follower add(String name, int leaderMillis, long lastIndex) {
      Follower follower = new Follower(this, name, leaderMillis, lastIndex);
      followers.add(follower);
      return follower;
    }

    /** Runs a task after half a round trip, plus up to 10% of jitter. */
    void send(int roundTripMillis, Runnable task) {
      long nanos = roundTripMillis * random.nextLong(500_000, 550_000);
      var _ = time.schedule(Duration.ofNanos(nanos), task);
    }

    <T> CompletableFuture<T> ask(int roundTripMillis, Supplier<T> remote) {
      CompletableFuture<T> response = new CompletableFuture<>();
      send(
          roundTripMillis,
          () -> {
            T value = remote.get();
            send(roundTripMillis, () -> response.complete(value));
          });
      return response;
    }

    CompletableFuture<Boolean> falseAfter(Duration limit, CompletableFuture<Boolean> response) {
      var _ = time.schedule(limit, () -> response.complete(false));
      return response;
    }
  }

  private static final class Follower implements LeaderWatch.Server, LeaderWatch.Network {
    private final Election election;
    private final PeerTimers timers = new PeerTimers();
    private final int leaderMillis;
    private final long lastIndex;
    private final LeaderWatch watch;
    private Runnable onBroken = () -> {};
    private long term;

    Follower(Election election, String name, int leaderMillis, long lastIndex) {
      this.election = election;
      this.leaderMillis = leaderMillis;
      this.lastIndex = lastIndex;
      timers.record(LEADER, Duration.ofMillis(leaderMillis));
      timers.record("other", Duration.ofMillis(election.betweenMillis));
      watch =
          new LeaderWatch(name, () -> MEMBERS, this, this, timers, election.time, election.time);
    }

    void leaderDies() {
      watch.leaderChanged(Optional.of(LEADER));
      election.send(leaderMillis, onBroken);
    }

    private Follower other() {
      return election.followers.get(1 - election.followers.indexOf(this));
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public Optional<String> leader() {
      return Optional.of(LEADER).filter(_ -> term == 0);
    }

    @Override
    public long entriesToApply() {
      return 0;
    }

    @Override
    public CompletableFuture<Boolean> wouldLose(List<String> others) {
      return election.falseAfter(
          timers.lastEntryRequest(),
          election.ask(
              election.betweenMillis, () -> other().term > term || other().lastIndex > lastIndex));
    }

    @Override
    public CompletableFuture<List<String>> lagging(List<String> others) {
      return election.ask(
          election.betweenMillis, () -> other().lastIndex < lastIndex ? others : List.of());
    }

    @Override
    public void campaign(String goneLeader) {
      term = 1;
      election.candidates.add(this);
      election.send(election.betweenMillis, () -> other().term = 1);
    }

    @Override
    public void onBroken(Member member, Runnable task) {
      onBroken = task;
    }

    @Override
    public boolean isConnected(Member member) {
      return false;
    }

    @Override
    public CompletableFuture<Boolean> refuses(Member member) {
      return election.falseAfter(timers.leaderProbe(), election.ask(leaderMillis, () -> true));
    }
  }
}
