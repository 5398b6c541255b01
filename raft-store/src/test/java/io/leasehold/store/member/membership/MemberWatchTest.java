package io.leasehold.store.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.connections.MemberFailures.OutdatedMemberException;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfos;
import io.leasehold.store.protocol.Release;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLException;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;
import org.junit.jupiter.api.Test;

/** A member's warnings about its peers. */
final class MemberWatchTest {

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime();
  private final PauseDetector pauses = new PauseDetector("n1", time);
  private final MemberWatch watch =
      new MemberWatch("n1", pauses, time, RaftPeerId::valueOf, MemberWatchTest::otherDirectory);

  private static PeerInfo peerInfo(String peer, Optional<RaftGroupId> group) {
    return PeerInfos.of(
        RaftPeerId.valueOf(peer), false, 1, group.map(id -> RaftGroup.valueOf(id, List.of())));
  }

  private void respond(String member) {
    watch.answered(member, peerInfo(member, Optional.of(GROUP)), GROUP);
  }

  private static Optional<LeaderView> lead(Duration lasts, LeaderView.Follower... followers) {
    return Optional.of(new LeaderView(lasts, List.of(followers)));
  }

  @Test
  void responsiveMembersCauseNoWarning() {
    for (int i = 0; i < 10; i++) {
      watch.asked(List.of("n2", "n3"));
      respond("n2");
      respond("n3");
      time.advance(POLL_INTERVAL);
    }

    assertThat(watch.warnings(Optional.empty(), 0)).isEmpty();
  }

  @Test
  void unresponsiveMemberIsReportedWithTheDuration() {
    watch.asked(List.of("n2", "n3"));
    respond("n2");
    respond("n3");
    time.advance(MemberWatch.SILENCE_MAX.minusMillis(1));
    assertThat(watch.warnings(Optional.empty(), 0)).isEmpty();
    respond("n2");
    time.advance(Duration.ofMillis(1));

    assertThat(watch.warnings(Optional.empty(), 0))
        .containsOnlyKeys("n3")
        .containsEntry("n3", "has not responded for 11 s: check that it is running and reachable");
  }

  @Test
  void localPauseDoesNotCountAgainstPeers() {
    watch.asked(List.of("n2"));
    respond("n2");
    pauses.tick(true);
    time.advance(MemberWatch.SILENCE_MAX);
    assertThat(watch.warnings(Optional.empty(), 0)).hasSize(1);
    pauses.tick(true);

    assertThat(watch.warnings(Optional.empty(), 0)).isEmpty();
    for (Duration t = Duration.ZERO; t.compareTo(MemberWatch.SILENCE_MAX) < 0; ) {
      time.advance(Duration.ofSeconds(1));
      t = t.plusSeconds(1);
      pauses.tick(true);
    }
    assertThat(watch.warnings(Optional.empty(), 0)).containsOnlyKeys("n2");
  }

  @Test
  void tlsFailureIsReportedWithTheFilesToCheck() {
    watch.asked(List.of("n2", "n3", "n4", "n5"));
    watch.unanswered(
        "n2", new IOException("io", new SSLException("Received fatal alert: unknown_ca")));
    watch.unanswered("n3", new IOException("io", new CertificateException("no path\u202e")));
    watch.unanswered(
        "n4", new IOException("io", new NotSslRecordException("not an SSL/TLS record: 00001204")));
    watch.unanswered("n5", new IOException("refused"));
    time.advance(MemberWatch.SILENCE_MAX);

    assertThat(watch.warnings(Optional.empty(), 0))
        .containsEntry(
            "n2",
            "has not responded for 11 s: it rejects this node's certificate, and its log says why: check the TLS files of both nodes, and that its address is not a client port")
        .containsEntry(
            "n3",
            "has not responded for 11 s: the server's certificate is not trusted (no path\\u202e): check that the trusted file contains the members' CA")
        .containsEntry(
            "n4",
            "has not responded for 11 s: it uses plaintext: check that its address names its Raft port, and that both nodes use TLS or neither")
        .containsEntry("n5", "has not responded for 11 s: check that it is running and reachable");
    respond("n2");
    time.advance(MemberWatch.SILENCE_MAX);
    assertThat(watch.warnings(Optional.empty(), 0).get("n2")).endsWith("and reachable");
  }

  @Test
  void memberThatNeverRespondedIsReported() {
    watch.asked(List.of("n2"));
    time.advance(MemberWatch.SILENCE_MAX);
    watch.asked(List.of("n2"));

    assertThat(watch.warnings(Optional.empty(), 0)).containsOnlyKeys("n2");
  }

  @Test
  void removedMemberIsNoLongerReported() {
    watch.asked(List.of("n2", "n3"));
    time.advance(MemberWatch.SILENCE_MAX);
    watch.asked(List.of("n2"));
    respond("n3"); // a late response

    assertThat(watch.warnings(Optional.empty(), 0)).containsOnlyKeys("n2");
  }

  @Test
  void waitingWipedAndForeignNodesAreReported() {
    watch.asked(List.of("n2", "n3", "n4"));
    watch.answered("n2", peerInfo("n2", Optional.empty()), GROUP);
    watch.answered("n3", peerInfo("n3-anew", Optional.empty()), GROUP);
    RaftGroupId other = RaftGroupId.valueOf(new UUID(2, 2));
    watch.answered("n4", peerInfo("n4", Optional.of(other)), GROUP);

    assertThat(watch.warnings(Optional.empty(), 0).values())
        .satisfiesExactly(
            n2 -> assertThat(n2).startsWith("is not in the cluster yet"),
            n3 -> assertThat(n3).startsWith("runs with a different data directory"),
            n4 -> assertThat(n4).startsWith("belongs to another cluster"));
  }

  @Test
  void outdatedMemberIsLoggedOnceWithTheRemedy() {
    try (RecordedLog log = RecordedLog.of(MemberWatch.class)) {
      for (int i = 0; i < 3; i++) {
        watch.asked(List.of("n2", "n3"));
        watch.unanswered("n2", new IOException("down"));
        watch.unanswered("n3", new CompletionException(new OutdatedMemberException()));
      }

      assertThat(log.onlyMessage()).contains("n3 cannot take part", Release.COLD_UPGRADE);
    }
  }

  @Test
  void warningEndsAsSoonAsTheMemberIsReplaced() {
    RaftPeerId[] member = {RaftPeerId.valueOf("n3")};
    MemberWatch replacing =
        new MemberWatch("n1", pauses, time, _ -> member[0], MemberWatchTest::otherDirectory);
    replacing.asked(List.of("n3"));
    replacing.answered("n3", peerInfo("n3-new", Optional.empty()), GROUP);
    assertThat(replacing.warnings(Optional.empty(), 0)).containsOnlyKeys("n3");

    member[0] = RaftPeerId.valueOf("n3-new");

    assertThat(replacing.warnings(Optional.empty(), 0)).isEmpty();
  }

  @Test
  void leaderReportsFollowersThatLagFarBehind() {
    watch.asked(List.of("n2", "n3"));
    long last = MemberWatch.ENTRIES_BEHIND_MAX + 100;
    LeaderView.Follower near = new LeaderView.Follower("n2", true, Duration.ZERO, 100);
    LeaderView.Follower far = new LeaderView.Follower("n3", true, Duration.ZERO, 99);

    assertThat(watch.warnings(lead(Duration.ofSeconds(5), near, far), last))
        .containsOnlyKeys("n3")
        .hasEntrySatisfying("n3", n3 -> assertThat(n3).startsWith("is 10001 log entries behind"));
  }

  /** The match index of a follower is unknown until it has responded. */
  @Test
  void newLeaderReportsNoLag() {
    watch.asked(List.of("n2"));
    LeaderView.Follower unknown = new LeaderView.Follower("n2", true, Duration.ZERO, -1);

    assertThat(watch.warnings(lead(Duration.ofSeconds(4), unknown), 1_000_000)).isEmpty();
  }

  private static String otherDirectory(String name, PeerInfo response) {
    return "runs with a different data directory";
  }
}
