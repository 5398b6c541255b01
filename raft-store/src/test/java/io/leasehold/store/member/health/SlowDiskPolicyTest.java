package io.leasehold.store.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.SyncTimes;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.ReplicaCondition;
import io.leasehold.store.member.ratis.FlushingServer;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the detectors of a whole cluster in virtual time. n1 is the first leader. */
final class SlowDiskPolicyTest {

  private static final Duration TICK = Duration.ofMillis(200);
  private static final Duration TARGET = Duration.ofSeconds(4);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final VirtualTime time = new VirtualTime();
  private final List<Node> nodes = new ArrayList<>();
  private final List<String> transfers = new ArrayList<>();
  private final Node n1 = new Node();
  private final Node n2 = new Node();
  private final Node n3 = new Node();
  private Node leader = n1;
  private long lastIndex;
  private boolean writing = true;
  private boolean transfersFail;
  private int leaderPenaltyMillis;
  private int polls;

  private void pass(Duration duration) {
    time.advance(duration);
  }

  @ParameterizedTest
  @CsvSource({
    "200 1 2, n2",
    "200 2 1, n3",
    "25 1 2, n2",
    "24 1 2, n1",
    "90 30 29, n3",
    "89 30 29, n1",
    "900 1 2, n2",
    "200 200 200, n1",
    "200 200 1, n1",
    "1 200 200, n1",
    "200 200 3 2 1, n5",
    "200 200 200 2 1, n1",
    "200 200 2 1, n1"
  })
  void leadershipMovesOnceToTheFastestDiskOfAFasterMajority(String syncMillis, String expected) {
    List<Integer> millis = Stream.of(syncMillis.split(" ")).map(Integer::valueOf).toList();
    while (nodes.size() < millis.size()) {
      var _ = new Node();
    }
    pass(MINUTE);
    for (int i = 0; i < millis.size(); i++) {
      nodes.get(i).syncMillis = millis.get(i);
    }

    pass(Duration.ofMinutes(30));

    assertThat(transfers).isEqualTo(expected.equals("n1") ? List.of() : List.of(expected));
  }

  @ParameterizedTest
  @CsvSource({"0", "300"})
  void transferIsPromptAtAnyDistanceAndTheWarningLastsUntilTheDiskRecovers(int roundTripMillis) {
    nodes.forEach(node -> node.roundTrip = Duration.ofMillis(roundTripMillis));
    pass(MINUTE);
    assertThat(polls).isZero();
    n1.syncMillis = 200;

    pass(TARGET);
    assertThat(transfers).containsExactly("n2");

    pass(MINUTE);
    assertThat(n1.detector.slowWarning())
        .hasValueSatisfying(text -> assertThat(text).contains("disk of data-n1 is slow", "200"));
    assertThat(n1.detector.isStalled()).isFalse();

    n1.syncMillis = 1;
    pass(MINUTE);
    assertThat(n1.detector.slowWarning()).isEmpty();
    assertThat(transfers).containsExactly("n2");
  }

  @Test
  void equallySlowDisksCauseNoWarningAndNoPollsWhileIdle() {
    nodes.forEach(node -> node.syncMillis = 200);
    pass(MINUTE);
    writing = false;
    pass(TARGET);
    polls = 0;

    pass(MINUTE);

    assertThat(polls).isZero();
    assertThat(n1.detector.slowWarning()).isEmpty();
  }

  @Test
  void repeatedShortSlowdownsAreNoReason() {
    for (int round = 0; round < 20; round++) {
      n1.syncMillis = 200;
      pass(Duration.ofMillis(1_500));
      n1.syncMillis = 1;
      pass(Duration.ofSeconds(1));
    }
    assertThat(transfers).isEmpty();
  }

  @Test
  void slowBurstBeforeAnIdlePeriodIsNoReason() {
    pass(MINUTE);
    n1.syncMillis = 200;
    pass(Duration.ofMillis(800));
    writing = false;

    pass(MINUTE);

    assertThat(transfers).isEmpty();
  }

  @Test
  void processPauseDuringASyncIsNoReason() {
    pass(MINUTE);
    n1.syncMillis = 10_000;
    n1.schedulingDelay = Duration.ofSeconds(10);
    pass(TICK);
    n1.syncMillis = 1;
    n1.schedulingDelay = Duration.ZERO;

    pass(MINUTE);

    assertThat(transfers).isEmpty();
  }

  @Test
  void cpuStarvationIsNoReasonButDoesNotHideASlowerDisk() {
    n1.schedulingDelay = Duration.ofMillis(30);
    n1.syncMillis = 100;
    pass(MINUTE);
    assertThat(transfers).isEmpty();

    n1.syncMillis = 300;
    pass(MINUTE);
    assertThat(transfers).containsExactly("n2");
  }

  @Test
  void leadershipDoesNotCircleAmongDisksThatAreSlowOnlyOnTheLeader() {
    leaderPenaltyMillis = 200;

    pass(Duration.ofMinutes(10));
    assertThat(transfers).containsExactly("n2", "n3");

    transfers.clear();
    pass(Duration.ofHours(3));
    assertThat(transfers).hasSizeBetween(1, 12);
  }

  @Test
  void slowMemberThatIsElectedAgainTransfersAgain() {
    n1.syncMillis = 200;
    pass(MINUTE);
    leader = n1;

    pass(TARGET);

    assertThat(transfers).containsExactly("n2", "n2");
  }

  @Test
  void failedTransfersBecomeRare() {
    transfersFail = true;
    n1.syncMillis = 200;

    pass(Duration.ofMinutes(10));

    assertThat(transfers).hasSize(6);
  }

  @Test
  void listenerIsNeitherTheSuccessorNorPartOfTheMajority() {
    new Node().votes = false;
    n1.syncMillis = 200;
    n2.syncMillis = 200;
    n3.syncMillis = 5;
    pass(MINUTE);
    assertThat(transfers).isEmpty();

    n2.syncMillis = 9;
    pass(MINUTE);
    assertThat(transfers).containsExactly("n3");
  }

  @Test
  void leaderOnlyWarnsWhileAFollowerIsUnhealthy() {
    assertOnlyWarnsIf(node -> node.healthy = false);
  }

  @Test
  void oldSyncTimesOfALaggingFollowerDoNotCount() {
    assertOnlyWarnsIf(node -> node.replicates = false);
  }

  private void assertOnlyWarnsIf(Consumer<Node> fault) {
    pass(MINUTE);
    fault.accept(n2);
    n1.syncMillis = 200;

    pass(MINUTE);

    assertThat(transfers).isEmpty();
    assertThat(n1.detector.slowWarning()).isPresent();
  }

  @Test
  void memberWithoutSyncTimesIsPartOfTheMajorityButNotTheSuccessor() {
    n1.syncMillis = 200;
    n2.reportsSyncs = false;
    n3.reportsSyncs = false;
    pass(MINUTE);
    assertThat(transfers).isEmpty();

    n3.reportsSyncs = true;
    pass(MINUTE);
    assertThat(transfers).containsExactly("n3");
  }

  /** A member that syncs at most ten times a second. */
  private final class Node implements FlushingServer {
    final String id = "n" + (nodes.size() + 1);
    final SyncTimes syncs = new SyncTimes(time);
    final DiskStallDetector detector =
        new DiskStallDetector(
            StoreConfig.of("c", id, Member.parseAll(id + "=h:1"), Path.of("data-" + id)),
            this,
            new SlowDiskPolicy(syncs, this::poll, TICK, time),
            time);
    int syncMillis = 1;
    Duration roundTrip = Duration.ZERO;
    Duration schedulingDelay = Duration.ZERO;
    boolean votes = true;
    boolean healthy = true;
    boolean replicates = true;
    boolean reportsSyncs = true;
    long flushed;
    long acknowledged;

    Node() {
      nodes.add(this);
      after(TICK, this::tick);
      after(TICK, this::sync);
    }

    private void after(Duration delay, Runnable task) {
      var _ = time.schedule(delay, task);
    }

    private void tick() {
      detector.tick();
      after(TICK.plus(schedulingDelay), this::tick);
    }

    private void sync() {
      if (!writing || !replicates) {
        return;
      }
      long index = this == leader ? ++lastIndex : lastIndex;
      int millis = syncMillis + (this == leader ? leaderPenaltyMillis : 0);
      syncs.started();
      after(
          Duration.ofMillis(millis),
          () -> {
            syncs.finished();
            flushed = index;
            after(roundTrip, () -> acknowledged = index);
            after(Duration.ofMillis(Math.max(0, 100 - millis)), this::sync);
          });
    }

    private CompletableFuture<Map<String, ReplicaCondition>> poll() {
      polls++;
      Map<String, ReplicaCondition> conditions = new HashMap<>();
      others().filter(node -> node.healthy).forEach(node -> conditions.put(node.id, node.report()));
      var result = new CompletableFuture<Map<String, ReplicaCondition>>();
      after(roundTrip, () -> result.complete(conditions));
      return result;
    }

    private ReplicaCondition report() {
      return reportsSyncs
          ? new ReplicaCondition(
              flushed,
              Optional.empty(),
              syncs.slowest(),
              syncs.median(),
              detector.avoidsLeadership(),
              false,
              Optional.empty())
          : new ReplicaCondition(
              flushed,
              Optional.empty(),
              Optional.empty(),
              Duration.ZERO,
              false,
              false,
              Optional.empty());
    }

    private Stream<Node> others() {
      return nodes.stream().filter(node -> node != this);
    }

    @Override
    public long lastIndex() {
      return lastIndex;
    }

    @Override
    public long flushedIndex() {
      return flushed;
    }

    @Override
    public Optional<LeaderView> lead() {
      List<LeaderView.Follower> followers =
          others()
              .map(node ->
                  new LeaderView.Follower(node.id, node.votes, roundTrip, node.acknowledged))
              .toList();
      return this == leader ? Optional.of(new LeaderView(MINUTE, followers)) : Optional.empty();
    }

    @Override
    public CompletableFuture<Boolean> transfer(String to, Duration limit) {
      transfers.add(to);
      if (!transfersFail) {
        leader = others().filter(node -> node.id.equals(to)).findFirst().orElseThrow();
      }
      return CompletableFuture.completedFuture(!transfersFail);
    }
  }
}
