package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PeerLivenessLogTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  private final VirtualTime time = new VirtualTime();
  private final PauseDetector pauses = new PauseDetector("n1", time);
  private final PlannedStops stops = new PlannedStops(time);
  private final PeerLivenessLog log =
      new PeerLivenessLog(pauses, name -> stops.isRestarting(RaftPeerId.valueOf(name)));

  @BeforeEach
  void runForAWhile() {
    pauses.tick(true);
    time.advance(PeerLivenessLog.SILENT);
  }

  private static LeaderView.Follower follower(String id, Duration silence) {
    return new LeaderView.Follower(id, true, silence, 7);
  }

  private List<String> since(LeaderView.Follower... followers) {
    return since(LONG, followers);
  }

  private List<String> since(Duration leads, LeaderView.Follower... followers) {
    return log.since(Optional.of(new LeaderView(leads, List.of(followers)))).stream()
        .map(PeerLivenessLog.Item::text)
        .toList();
  }

  @Test
  void outageAndRecoveryAreEachLoggedOnce() {
    assertThat(since(follower("n2", Duration.ZERO), follower("n3", LONG)))
        .singleElement()
        .asString()
        .startsWith("n3 does not respond: ");
    assertThat(since(follower("n2", Duration.ZERO), follower("n3", LONG))).isEmpty();
    assertThat(since(follower("n2", Duration.ZERO), follower("n3", Duration.ZERO)))
        .containsExactly("n3 is responding again");
    assertThat(since(follower("n2", Duration.ZERO), follower("n3", Duration.ZERO))).isEmpty();
  }

  @Test
  void localPauseDoesNotCountAgainstFollowers() {
    pauses.tick(true);

    assertThat(since(follower("n2", LONG))).isEmpty();

    for (int i = 0; i < 3; i++) {
      time.advance(Duration.ofSeconds(1));
      pauses.tick(true);
    }
    assertThat(since(follower("n2", LONG))).hasSize(1);
  }

  private PeerInfo n2(long run) {
    return new FakeProcess(RaftPeerId.valueOf("n2"), run, 7, time).info();
  }

  @Test
  void announcedStopIsLoggedOnlyIfTheMemberStaysAway() {
    stops.announced(n2(1));
    stops.heard(n2(1)); // a late response from before the stop

    time.advance(PlannedStops.RESTART_MAX.minusMillis(1));
    assertThat(since(follower("n2", LONG))).isEmpty();
    time.advance(Duration.ofMillis(1));
    assertThat(since(follower("n2", LONG))).singleElement().asString().startsWith("n2 does not");
  }

  @Test
  void announcedStopDoesNotCoverOtherMembers() {
    stops.announced(n2(1));

    assertThat(since(follower("n2", LONG), follower("n3", LONG)))
        .singleElement()
        .asString()
        .startsWith("n3 does not");
  }

  @Test
  void crashAfterARestartIsLoggedAtTheUsualTime() {
    stops.announced(n2(1));
    stops.heard(n2(2));
    assertThat(since(follower("n2", LONG))).isEmpty();

    time.advance(PeerLivenessLog.SILENT);
    assertThat(since(follower("n2", PeerLivenessLog.SILENT))).hasSize(1);
  }

  @Test
  void shortOutageIsNotLogged() {
    assertThat(since(follower("n2", PeerLivenessLog.SILENT.minusMillis(1)))).isEmpty();
  }

  @Test
  void newLeaderLogsNoOutageBeforeTheThreshold() {
    assertThat(since(PeerLivenessLog.SILENT.minusMillis(1), follower("n2", LONG))).isEmpty();
    assertThat(since(PeerLivenessLog.SILENT, follower("n2", LONG))).hasSize(1);
  }

  @Test
  void removedMemberIsNotLoggedAsRecovered() {
    assertThat(since(follower("n2", Duration.ZERO), follower("n3", LONG))).hasSize(1);
    assertThat(since(follower("n2", Duration.ZERO))).isEmpty();
  }

  @Test
  void reelectedLeaderLogsAnOutageAgain() {
    assertThat(since(follower("n2", LONG))).hasSize(1);
    assertThat(log.since(Optional.empty())).isEmpty();
    assertThat(Stream.of(since(follower("n2", LONG))).flatMap(List::stream)).hasSize(1);
  }
}
