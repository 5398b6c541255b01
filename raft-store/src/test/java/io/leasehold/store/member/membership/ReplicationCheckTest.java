package io.leasehold.store.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.TestChannels;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

final class ReplicationCheckTest {

  private final Set<String> replicated = new HashSet<>(Set.of("n2", "n3"));
  private final FakeServer server = new FakeServer();
  private final Roster roster =
      new Roster(
          StoreConfig.of("c", "n1", Member.parseAll("n1=h:1,n2=h:2,n3=h:3"), Path.of("unused")),
          RaftPeerId.valueOf("n1"),
          RaftPeer::getAddress,
          member ->
              new MemberLink(
                  member,
                  TestChannels.from("n1", Optional.empty()),
                  new VirtualTime(),
                  Runnable::run));
  private final ReplicationCheck check =
      new ReplicationCheck("n1", server, roster, peer -> replicated.contains(peer.toString()));

  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      check.tick();
    }
  }

  @Test
  void leaderWithoutAnAppenderForAMemberStepsDownOnce() {
    replicated.remove("n3");

    tick(10 * ReplicationCheck.TICKS_MAX);

    assertThat(server.stepDowns).isEqualTo(1);
  }

  @Test
  void restartingAppendersAreTolerated() {
    for (int restart = 0; restart < 3; restart++) {
      replicated.remove("n3");
      tick(ReplicationCheck.TICKS_MAX - 1);
      replicated.add("n3");
      tick(1);
    }

    assertThat(server.stepDowns).isZero();
  }

  private static final class FakeServer implements Watchdog.Server {
    int stepDowns;

    @Override
    public Optional<String> leader() {
      return Optional.of(stepDowns == 0 ? "n1" : "n2");
    }

    @Override
    public Optional<LeaderView> lead() {
      return Optional.empty();
    }

    @Override
    public Optional<Duration> leaderSilence() {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<Boolean> stepDown(Duration limit) {
      stepDowns++;
      return CompletableFuture.completedFuture(true);
    }
  }
}
