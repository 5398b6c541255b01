package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfos;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** n1 leads, unless a test says otherwise. n2 is a voter, and n3 a listener. */
final class GateOpenerTest {

  private final VirtualTime time = new VirtualTime();
  private final StoreConfig config =
      StoreConfig.of("test", "n1", List.of(member("n1", true).member()), Path.of("unused"));
  private final Queue<Runnable> disk = new ArrayDeque<>();
  private final FakeCluster cluster = new FakeCluster();
  private final GateOpener opener = new GateOpener(config, cluster, time, time, disk::add);

  private static ConfiguredMember member(String name, boolean votes) {
    return new ConfiguredMember(
        new Member(name, "127.0.0.1", 7101), RaftPeerId.valueOf(name), votes);
  }

  private static final class FakeCluster implements GateOpener.Cluster {

    final List<ConfiguredMember> others =
        new ArrayList<>(List.of(member("n2", true), member("n3", false)));
    final Map<String, CompletableFuture<PeerInfo>> asked = new HashMap<>();
    final List<String> steps = new ArrayList<>();
    boolean open;
    boolean leads = true;
    boolean diskWorks = true;

    @Override
    public boolean isGateOpen() {
      return open;
    }

    @Override
    public boolean mayOpen() {
      return leads;
    }

    @Override
    public List<ConfiguredMember> others() {
      return List.copyOf(others);
    }

    @Override
    public CompletableFuture<PeerInfo> ask(ConfiguredMember member, boolean urgent) {
      return asked.compute(member.member().id(), (_, _) -> new CompletableFuture<>());
    }

    @Override
    public boolean passGate() {
      steps.add("pass");
      return diskWorks;
    }

    @Override
    public CompletableFuture<?> open() {
      steps.add("propose");
      return CompletableFuture.failedFuture(new IOException("not the leader"));
    }
  }

  private void respond(String name, String peer, int format) {
    cluster.asked.get(name).complete(PeerInfos.reading(RaftPeerId.valueOf(peer), format));
    time.runDue();
  }

  private void poll(int formatOfN2, int formatOfN3) {
    opener.tick();
    respond("n2", "n2", formatOfN2);
    respond("n3", "n3", formatOfN3);
  }

  private List<String> steps() {
    while (!disk.isEmpty()) {
      disk.remove().run();
    }
    return cluster.steps;
  }

  @Test
  void leaderPreparesItsDirectoryBeforeItProposesAndRetriesAFailedProposal() {
    poll(3, 3);
    assertThat(steps()).containsExactly("pass", "propose");

    poll(3, 3);
    assertThat(steps()).containsExactly("pass", "propose", "pass", "propose");
  }

  @Test
  void reportsOfDifferentPollsDoNotAddUp() {
    poll(3, 2);
    poll(2, 3);
    opener.tick();
    cluster.asked.get("n3").completeExceptionally(new IOException("down"));
    respond("n2", "n2", 3);

    assertThat(steps()).isEmpty();
  }

  @Test
  void successorAtAMembersAddressDoesNotCountForThatMember() {
    opener.tick();
    respond("n2", "n2", 3);
    respond("n3", "n3@new", 3);

    assertThat(steps()).isEmpty();
  }

  @Test
  void memberThatIsAddedDuringThePollPreventsTheOpening() {
    opener.tick();
    respond("n2", "n2", 3);
    cluster.others.add(member("n4", true));
    respond("n3", "n3", 3);

    assertThat(steps()).isEmpty();
  }

  @Test
  void memberThatIsAddedDuringTheWritePreventsTheProposal() {
    poll(3, 3);
    cluster.others.add(member("n4", true));

    assertThat(steps()).containsExactly("pass");
  }

  @Test
  void failedWritePreventsTheProposal() {
    cluster.diskWorks = false;
    poll(3, 3);

    assertThat(steps()).containsExactly("pass");
  }

  @Test
  void followerPollsOnlyForAReadWhichThenWaitsForTheLeader() {
    cluster.leads = false;
    opener.tick();
    assertThat(cluster.asked).isEmpty();

    CompletableFuture<Void> read = opener.await();
    poll(3, 3);
    opener.applied();
    assertThat(read).isNotDone();

    cluster.open = true;
    opener.applied();
    assertThat(read).isCompleted();
    assertThat(steps()).isEmpty();
  }

  @Test
  void readsEndAtTheFirstObstacleWithoutWaitingForTheOtherMembers() {
    List<CompletableFuture<Void>> reads = List.of(opener.await(), opener.await());
    time.runDue();

    respond("n3", "n3", 2);

    assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
  }

  @Test
  void readFailsAfterItsTimeoutAndAtTheClose() {
    CompletableFuture<Void> first = opener.await();
    time.advance(config.readTimeout());
    CompletableFuture<Void> second = opener.await();
    assertThat(first).isCompletedExceptionally();
    assertThat(second).isNotDone();

    opener.close();
    assertThat(second).isCompletedExceptionally();
  }

  @Test
  void lastingObstaclesAreLoggedOnce() {
    try (RecordedLog log = RecordedLog.of(GateOpener.class)) {
      poll(2, 2);
      for (int second = 0; second < 3 * GateOpener.QUIET.toSeconds(); second++) {
        time.advance(Duration.ofSeconds(1));
        poll(3, 2);
      }

      assertThat(log.onlyMessage()).contains("because n3 runs an earlier release:");
    }
  }
}
