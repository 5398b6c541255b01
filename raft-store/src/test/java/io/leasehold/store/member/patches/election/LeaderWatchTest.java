package io.leasehold.store.member.patches.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The order and timing in which followers campaign after the leader's process has exited. */
final class LeaderWatchTest {

  private static final List<Member> MEMBERS =
      Member.parseAll("n1=127.0.0.1:1,n2=127.0.0.1:2,n3=127.0.0.1:3");
  private static final String LEADER = "n3";

  private final VirtualTime time = new VirtualTime();
  private final PeerTimers timers = new PeerTimers();
  private final Cluster cluster = new Cluster();

  @Test
  void firstFollowerCampaignsImmediately() {
    LeaderWatch first = watching("n1");

    cluster.leaderExits();

    assertThat(cluster.campaigns).containsExactly(LEADER);
    first.leaderChanged(Optional.empty());
  }

  @Test
  void secondFollowerWaitsForItsTurn() {
    var _ = watching("n2");

    cluster.leaderExits();
    pass(timers.turn().minusMillis(1));
    assertThat(cluster.campaigns).isEmpty();
    pass(Duration.ofMillis(1));

    assertThat(cluster.campaigns).containsExactly(LEADER);
  }

  @Test
  void followerDoesNotCampaignAfterAnotherHasWon() {
    LeaderWatch second = watching("n2");
    cluster.leaderExits();
    cluster.leader = Optional.of("n1");
    second.leaderChanged(Optional.of("n1"));
    pass(LeaderWatch.PAUSE);

    assertThat(cluster.campaigns).isEmpty();
  }

  @Test
  void followerDoesNotCampaignDuringAnotherElection() {
    var _ = watching("n2");
    cluster.leaderExits();
    cluster.term++;
    pass(LeaderWatch.PAUSE);

    assertThat(cluster.campaigns).isEmpty();
  }

  @Test
  void followerThatWouldLoseDoesNotCampaign() {
    var _ = watching("n1");
    cluster.losing = true;
    cluster.leaderExits();
    pass(LeaderWatch.PAUSE);

    assertThat(cluster.campaigns).isEmpty();
  }

  @Test
  void followerThatWouldLoseChecksAgainIfNoOtherCampaigns() {
    var _ = watching("n1");
    cluster.losing = true;
    cluster.leaderExits();
    cluster.losing = false;
    pass(timers.turn().multipliedBy(2).minusMillis(1));
    assertThat(cluster.campaigns).isEmpty();
    pass(Duration.ofMillis(1));

    assertThat(cluster.campaigns).containsExactly(LEADER);
  }

  @Test
  void followerThatDidNotCampaignReactsImmediatelyToTheNextFailure() {
    LeaderWatch first = watching("n1");
    cluster.losing = true;
    cluster.leaderExits();
    cluster.leader = Optional.of("n2");
    first.leaderChanged(Optional.of("n2"));
    cluster.losing = false;
    cluster.leaderExits();

    assertThat(cluster.campaigns).containsExactly("n2");
  }

  @Test
  void responseAfterATermChangeIsIgnored() {
    var _ = watching("n1");
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    cluster.response = Optional.of(response);
    cluster.leaderExits();
    cluster.term++;
    response.complete(false);
    pass(LeaderWatch.PAUSE);

    assertThat(cluster.campaigns).isEmpty();
  }

  @Test
  void failedLeaderIsNotPolled() {
    var _ = watching("n1");
    cluster.leaderExits();

    assertThat(cluster.polled).containsExactly("n2");
  }

  @Test
  void followerWithAnApplyBacklogCampaignsLast() {
    var _ = watching("n1");
    cluster.entriesToApply = LeaderWatch.ENTRIES_BEHIND_MAX + 1;
    cluster.leaderExits();
    pass(timers.turn().multipliedBy(2).minusMillis(1));
    assertThat(cluster.campaigns).isEmpty();
    pass(Duration.ofMillis(1));

    assertThat(cluster.campaigns).containsExactly(LEADER);
  }

  @Test
  void followerThatCatchesUpInTimeKeepsItsTurn() {
    var _ = watching("n2");
    cluster.entriesToApply = LeaderWatch.ENTRIES_BEHIND_MAX + 1;
    cluster.leaderExits();
    cluster.entriesToApply = LeaderWatch.ENTRIES_BEHIND_MAX;
    pass(timers.turn());

    assertThat(cluster.campaigns).containsExactly(LEADER);
  }

  @Test
  void brokenConnectionStartsNoElectionWhileTheLeadersPortIsOpen() {
    var _ = watching("n1");
    cluster.connectionBreaks();
    pass(LeaderWatch.PAUSE);

    assertThat(cluster.campaigns).isEmpty();
  }

  @Test
  void portThatClosesShortlyAfterTheConnectionIsDetected() {
    var _ = watching("n1");
    cluster.connectionBreaks();
    cluster.refusing = true;
    pass(LeaderWatch.SOON);

    assertThat(cluster.campaigns).containsExactly(LEADER);
  }

  @Test
  void disconnectedLeaderIsProbedRepeatedly() {
    var _ = watching("n1");
    cluster.connectionBreaks();
    pass(Duration.ofSeconds(5));
    cluster.refusing = true;
    pass(LeaderWatch.AGAIN);

    assertThat(cluster.campaigns).containsExactly(LEADER);
  }

  @Test
  void reconnectStopsTheProbesAndResumesTheWatch() {
    var _ = watching("n1");
    cluster.connectionBreaks();
    cluster.connected = true;
    pass(LeaderWatch.AGAIN);
    int probes = cluster.probes;
    pass(LeaderWatch.PAUSE);
    assertThat(cluster.probes).isEqualTo(probes);

    cluster.leaderExits();
    assertThat(cluster.campaigns).containsExactly(LEADER);
  }

  @Test
  void formerLeaderIsNotProbed() {
    LeaderWatch first = watching("n1");
    cluster.connectionBreaks();
    first.leaderChanged(Optional.empty());
    int probes = cluster.probes;
    pass(LeaderWatch.PAUSE);

    assertThat(cluster.probes).isEqualTo(probes);
  }

  @Test
  void partitionedFollowerCampaignsAtMostOnceInTenSeconds() {
    var _ = watching("n1");
    cluster.leaderExits();
    assertThat(cluster.campaigns).hasSize(1);

    cluster.leaderExits(); // still the known leader, because the election had no winner
    pass(LeaderWatch.PAUSE.minusMillis(1));
    assertThat(cluster.campaigns).hasSize(1);

    pass(LeaderWatch.AGAIN);
    assertThat(cluster.campaigns).hasSize(2);
  }

  @Test
  void followerCampaignsEarlyIfThePrecedingFollowerCannotWin() {
    var _ = watching("n2");
    cluster.lagging = List.of("n1");
    cluster.leaderExits();
    assertThat(cluster.campaigns).isEmpty();

    pass(LeaderWatch.SOON);
    assertThat(cluster.campaigns).hasSize(1);

    pass(timers.turn());
    assertThat(cluster.campaigns).as("its regular turn is used up").hasSize(1);
  }

  @Test
  void aLeaderDoesNotWatchItself() {
    LeaderWatch leader =
        new LeaderWatch(LEADER, () -> MEMBERS, cluster, cluster, timers, time, time);
    leader.leaderChanged(Optional.of(LEADER));

    assertThat(cluster.onBroken).isEmpty();
  }

  private LeaderWatch watching(String node) {
    LeaderWatch watch = new LeaderWatch(node, () -> MEMBERS, cluster, cluster, timers, time, time);
    watch.leaderChanged(Optional.of(LEADER));
    return watch;
  }

  private void pass(Duration duration) {
    time.advance(duration);
  }

  /** A fake of this node's server and of the network. */
  private final class Cluster implements LeaderWatch.Server, LeaderWatch.Network {
    private Optional<String> leader = Optional.of(LEADER);
    private long term = 5;
    private long entriesToApply;
    private boolean refusing;
    private boolean connected = true;
    private boolean losing;
    private List<String> lagging = List.of();
    private Optional<CompletableFuture<Boolean>> response = Optional.empty();
    private List<String> polled = List.of();
    private int probes;
    private final List<String> campaigns = new ArrayList<>();
    private Optional<Runnable> onBroken = Optional.empty();

    void leaderExits() {
      refusing = true;
      connectionBreaks();
    }

    void connectionBreaks() {
      connected = false;
      Optional<Runnable> task = onBroken;
      onBroken = Optional.empty();
      task.ifPresent(Runnable::run);
      pass(Duration.ZERO);
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public Optional<String> leader() {
      return leader;
    }

    @Override
    public long entriesToApply() {
      return entriesToApply;
    }

    @Override
    public CompletableFuture<Boolean> wouldLose(List<String> others) {
      polled = others;
      return response.orElseGet(() -> CompletableFuture.completedFuture(losing));
    }

    @Override
    public CompletableFuture<List<String>> lagging(List<String> others) {
      return CompletableFuture.completedFuture(lagging);
    }

    @Override
    public void campaign(String goneLeader) {
      campaigns.add(goneLeader);
    }

    @Override
    public void onBroken(Member member, Runnable task) {
      onBroken = Optional.of(task);
    }

    @Override
    public boolean isConnected(Member member) {
      return connected;
    }

    @Override
    public CompletableFuture<Boolean> refuses(Member member) {
      probes++;
      return CompletableFuture.completedFuture(refusing);
    }
  }
}
