package io.leasehold.store.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.ratis.ForwardedProposals;
import io.leasehold.store.member.ratis.LogProgress;
import io.leasehold.store.member.replica.ReplicaMonitor;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rule with {@link Fitness} and {@link ForwardedProposals}, on fake members. n1 leads. */
final class SlowLeaderDetectorTest {

  private static final Duration NEVER = Duration.ofDays(1);
  private static final Duration HOP = Duration.ofMillis(1);

  private final VirtualTime time = new VirtualTime();
  private final Map<String, Node> nodes = new TreeMap<>();
  private final List<String> voters = new ArrayList<>();
  private final List<Duration> elections = new ArrayList<>();

  private String leader = "n1";
  private long term = 1;
  private Duration commitTime = Duration.ZERO;
  private Duration electionTimeout = Duration.ofMillis(500);
  private boolean campaignsFail;
  private boolean leaderIsKnown = true;
  private long startNanos;
  private int messages;

  final class Node implements SlowLeaderDetector.Cluster, LogProgress {
    final String id;
    final ForwardedProposals proposals = new ForwardedProposals(time);
    final Fitness fitness = new Fitness(this, ReplicaMonitor.TICK, time);
    final SlowLeaderDetector detector;
    final List<Duration> campaigns = new ArrayList<>();

    /** How long this member takes for a proposal when it leads. */
    Duration latency = HOP;

    Duration tickDelay = Duration.ZERO;
    boolean proposes = true;
    boolean flushes = true;
    boolean applies = true;

    /** Down, or a member of release 5. */
    boolean silent;

    Node(String id) {
      this.id = id;
      StoreConfig config =
          StoreConfig.of("test", id, List.of(new Member(id, "127.0.0.1", 1)), Path.of(id))
              .withElectionTimeout(electionTimeout, electionTimeout.multipliedBy(2));
      this.detector = new SlowLeaderDetector(config, proposals, this, time);
      later(Duration.ofMillis(70L * nodes.size()), this::tick);
    }

    void tick() {
      fitness.tick();
      if (!silent) {
        detector.tick();
      }
      if (proposes && !id.equals(leader)) {
        propose(leader);
      }
      later(ReplicaMonitor.TICK.plus(tickDelay), this::tick);
    }

    void propose(String to) {
      long sent = proposals.sent();
      later(node(to).latency, () -> proposals.committed(sent));
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public Optional<String> leader() {
      return leaderIsKnown ? Optional.of(leader) : Optional.empty();
    }

    @Override
    public List<String> voters() {
      return voters;
    }

    @Override
    public boolean isFit() {
      return fitness.isFit();
    }

    @Override
    public Duration commitTime() {
      return commitTime;
    }

    @Override
    public void probe(String to) {
      messages++;
      propose(to);
    }

    @Override
    public void exchangeReports(String member) {
      messages++;
      Optional<LeaderWait> own = detector.report();
      Node other = node(member);
      later(
          HOP,
          () -> {
            if (other.silent) {
              detector.heard(member, Optional.empty());
            } else {
              detector.heard(member, other.detector.report());
              other.detector.heard(id, own);
            }
          });
    }

    @Override
    public void campaign(String replaced) {
      campaigns.add(now());
      long ofTerm = term;
      later(
          Duration.ofMillis(50),
          () -> {
            if (term == ofTerm && !campaignsFail) {
              elections.add(now());
              elect(id);
            }
          });
    }

    @Override
    public long lastIndex() {
      return 2;
    }

    @Override
    public long flushedIndex() {
      return flushes ? 2 : 1;
    }

    @Override
    public long ownCommittedIndex() {
      return 2;
    }

    @Override
    public long appliedIndex() {
      return applies ? 2 : 1;
    }
  }

  private void start(int size) {
    IntStream.rangeClosed(1, size).forEach(i -> voters.add("n" + i));
    voters.forEach(id -> nodes.put(id, new Node(id)));
    advance(3);
    startNanos = time.nanos();
  }

  private Node node(String id) {
    return nodes.get(id);
  }

  private void elect(String id) {
    leader = id;
    term++;
  }

  private void later(Duration delay, Runnable task) {
    var _ = time.schedule(delay, task);
  }

  private Duration now() {
    return Duration.ofNanos(time.nanos() - startNanos);
  }

  private void advance(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  private void assertOneElectionBetween(long earliestMillis, long latestMillis) {
    assertThat(elections).hasSize(1);
    assertThat(elections.getFirst().toMillis()).isBetween(earliestMillis, latestMillis);
  }

  @Test
  void healthyClusterSendsNothing() {
    start(3);
    node("n1").latency = Duration.ofMillis(450);
    advance(60);

    assertThat(messages).isZero();
    assertThat(node("n2").detector.report()).isEmpty();
  }

  @ParameterizedTest(name = "{0} members")
  @ValueSource(ints = {3, 4, 5})
  void followersReplaceALeaderThatCommitsNothingAndAllSayWhy(int size) {
    start(size);
    node("n1").latency = NEVER;
    advance(5);

    assertOneElectionBetween(1_500, 2_000);
    assertThat(nodes.values().stream().skip(1))
        .allSatisfy(follower -> {
          assertThat(follower.campaigns).hasSize(1);
          assertThat(elections.getFirst().minus(follower.campaigns.getFirst()).toMillis())
              .as("all start their turns together")
              .isBetween(45L, 50L);
          assertThat(follower.detector.replacements()).isOne();
          assertThat(follower.detector.warning().orElseThrow())
              .contains(
                  "replace leader n1, because it left proposals uncommitted for 1", "network");
        });
    advance(10);
    assertThat(node("n2").detector.warning()).isEmpty();
  }

  @ParameterizedTest(name = "responses take {0} ms")
  @CsvSource({"1400, 0", "1900, 1"})
  void leaderThatTricklesResponsesIsJudgedByTheOldestProposal(int millis, int expected) {
    start(3);
    node("n1").latency = Duration.ofMillis(millis);
    advance(30);

    assertThat(elections).hasSize(expected);
  }

  @Test
  void followerWithoutProposalsProbesWhenItIsAsked() {
    start(3);
    node("n3").proposes = false;
    node("n1").latency = NEVER;
    advance(5);

    assertOneElectionBetween(1_500, 2_100);
  }

  @Test
  void probeEndsTheWaitForALostProposal() {
    start(3);
    nodes.values().forEach(node -> node.proposes = false);
    var _ = node("n2").proposals.sent();
    advance(10);

    assertThat(messages).isEqualTo(3); // A probe from each follower, and one question.
    assertThat(node("n2").proposals.longestWait()).isZero();
  }

  static Stream<Named<Consumer<Node>>> unfit() {
    return Stream.of(
        Named.of("starved", node -> node.tickDelay = Duration.ofMillis(60)),
        Named.of("slow disk", node -> node.flushes = false),
        Named.of("slow to apply", node -> node.applies = false));
  }

  @ParameterizedTest
  @MethodSource("unfit")
  void nobodyIsReplacedAndNothingIsSentWhenAllAreSlow(Consumer<Node> illness) {
    start(3);
    nodes.values().forEach(illness);
    node("n1").latency = NEVER;
    advance(60);

    assertThat(messages).isZero();
    assertThat(elections).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("unfit")
  void unfitMemberDoesNotCampaignWhenTheOthersAreAMajority(Consumer<Node> illness) {
    start(5);
    illness.accept(node("n2"));
    node("n1").latency = NEVER;
    advance(3);

    assertOneElectionBetween(1_500, 2_000);
    assertThat(node("n2").campaigns).isEmpty();
    assertThat(node("n2").detector.rejectsPreVoteOf("n1")).isTrue();
  }

  @ParameterizedTest(name = "{1} of {0} members are down, or run release 5")
  @CsvSource({"2, 0, 0", "3, 1, 0", "4, 1, 0", "5, 1, 1", "5, 2, 0"})
  void onlyAMajorityWithoutTheLeaderActs(int size, int silent, int expected) {
    start(size);
    IntStream.range(0, silent).forEach(i -> node("n" + (size - i)).silent = true);
    node("n1").latency = NEVER;
    advance(30);

    assertThat(elections).hasSize(expected);
  }

  @Test
  void listenerPromptsTheVotersButDoesNotCount() {
    start(4);
    voters.remove("n4");
    node("n2").proposes = false;
    node("n3").proposes = false;
    node("n3").silent = true;
    node("n1").latency = NEVER;
    advance(10);
    assertThat(node("n2").detector.report()).isPresent();
    assertThat(elections).isEmpty();

    node("n3").silent = false;
    advance(3);
    assertThat(elections).hasSize(1);
    assertThat(node("n4").campaigns).isEmpty();
  }

  @Test
  void oneShortPauseDoesNotDelayTheReplacement() {
    start(3);
    node("n1").latency = NEVER;
    later(Duration.ofMillis(800), () -> node("n2").tickDelay = Duration.ofMillis(100));
    later(Duration.ofSeconds(1), () -> node("n2").tickDelay = Duration.ZERO);
    advance(5);

    assertOneElectionBetween(1_500, 2_000);
  }

  @Test
  void pauseOfAllMembersIsNotBlamedOnTheLeader() {
    start(3);
    node("n1").latency = Duration.ofSeconds(13);
    nodes.values().forEach(node -> node.tickDelay = Duration.ofSeconds(12));
    advance(1);
    node("n1").latency = Duration.ofSeconds(1);
    nodes.values().forEach(node -> node.tickDelay = Duration.ZERO);
    advance(30);

    assertThat(elections).isEmpty();
  }

  @Test
  void loadThatOverloadsEveryLeaderCausesNoSeriesOfElections() {
    start(3);
    nodes.values().forEach(node -> node.latency = Duration.ofSeconds(4));
    advance(600);
    assertThat(elections).as("at limits of 1.5 and 3 s, but not 6 s").hasSize(2);

    nodes.values().forEach(node -> node.latency = HOP);
    advance(65);
    elections.clear();
    startNanos = time.nanos();
    node(leader).latency = NEVER;
    advance(5);
    assertOneElectionBetween(1_500, 2_000);
  }

  @Test
  void sameSickLeaderIsReplacedAgainAsQuickly() {
    start(3);
    node("n1").latency = NEVER;
    advance(10);
    elections.clear();
    startNanos = time.nanos();
    elect("n1");
    advance(5);

    assertOneElectionBetween(1_500, 2_200);
  }

  @Test
  void replacedLeaderGetsNoPreVoteForThreeSeconds() {
    start(3);
    node("n1").latency = NEVER;
    advance(4);
    assertThat(node("n2").detector.rejectsPreVoteOf("n1")).isTrue();
    assertThat(node("n2").detector.rejectsPreVoteOf("n3")).isFalse();

    advance(1);
    assertThat(node("n2").detector.rejectsPreVoteOf("n1")).isFalse();
  }

  @Test
  void campaignThatDoesNotStartIsRepeatedButCountedOnce() {
    start(3);
    campaignsFail = true;
    node("n1").latency = NEVER;
    advance(4);
    assertThat(node("n2").campaigns).hasSizeBetween(4, 5);
    assertThat(node("n2").detector.replacements()).isOne();

    node("n1").latency = HOP;
    advance(1);
    node("n2").campaigns.clear();
    advance(10);
    assertThat(node("n2").campaigns).isEmpty();
  }

  @Test
  void banEndsWhileRaftKnowsNoLeaderSoThatTheFormerOneCanWin() {
    start(3);
    campaignsFail = true;
    node("n1").latency = NEVER;
    advance(2);
    assertThat(node("n2").detector.rejectsPreVoteOf("n1")).isTrue();

    leaderIsKnown = false;
    advance(3);
    assertThat(nodes.values()).noneMatch(node -> node.detector.rejectsPreVoteOf("n1"));
  }

  @Test
  void reportAboutAnotherTermIsIgnored() {
    start(3);
    node("n2").detector.heard("n3", Optional.of(new LeaderWait(term - 1, NEVER, 0, true)));
    advance(5);

    assertThat(messages).isZero();
    assertThat(elections).isEmpty();
  }

  @ParameterizedTest(name = "an election timeout of {0} ms, and commits of {1} ms")
  @CsvSource({"100, 0, 1500", "2000, 0, 6000", "500, 600, 2100"})
  void limitGrowsWithTheElectionTimeoutAndTheCommitTime(int timeout, int commit, int limit) {
    electionTimeout = Duration.ofMillis(timeout);
    commitTime = Duration.ofMillis(commit);
    start(3);
    node("n1").latency = NEVER;
    advance(20);

    assertOneElectionBetween(limit, limit + 500);
  }
}
