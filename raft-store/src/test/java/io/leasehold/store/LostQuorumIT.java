package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.membership.Watchdog;
import io.leasehold.testing.RecordedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.DivisionInfo;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Every survivor of a lost quorum logs a warning, whatever its role, and voters campaign. */
@Execution(ExecutionMode.CONCURRENT)
final class LostQuorumIT {

  @AutoClose private static RecordedLog log;

  @TempDir Path root;

  @BeforeAll
  static void record() {
    log = RecordedLog.of(Watchdog.class);
  }

  /** Starts members with unique names, because concurrent tests share the log output. */
  private StoreCluster start(String prefix) {
    return StoreCluster.startNamed(prefix, root, own -> own);
  }

  private static void awaitWarning(String node) {
    awaitAsserted(
        () -> assertThat(log.linesWith("WARN node " + node + " has had no leader")).hasSize(1));
  }

  @Test
  void followerAndListenerWarn() throws Exception {
    try (StoreCluster cluster = start("quorum-a")) {
      Member extra = FreeMembers.named("quorum-listener");
      List<Member> all = Stream.concat(cluster.members().stream(), Stream.of(extra)).toList();
      try (StoreNode listener =
          StoreNode.start(
              StoreConfig.of("test", extra.id(), all, root.resolve(extra.id())).asListener())) {
        StoreCluster.get(cluster.leader().addMember(extra), LIMIT);
        awaitUntil(() -> listener.status().waitsFor().isEmpty());
        String leader = cluster.leader().node();

        cluster.stop(cluster.follower().node());
        cluster.stop(leader);

        awaitWarning(cluster.nodes().getFirst().node());
        awaitWarning(listener.node());
      }
    }
  }

  /** Ratis would keep it a follower for four times the longest election timeout. */
  @Test
  void leaderThatLostItsFollowersCampaignsAtItsFirstElectionTimeout() {
    Duration timeoutMax = Duration.ofSeconds(3);
    try (StoreCluster cluster =
        StoreCluster.start(
            root, config -> config.withElectionTimeout(Duration.ofSeconds(2), timeoutMax))) {
      StoreNode leader = cluster.leader();
      DivisionInfo info = RaftPort.divisionOf(leader).orElseThrow().getInfo();
      cluster.nodes().stream()
          .map(StoreNode::node)
          .filter(id -> !id.equals(leader.node()))
          .forEach(cluster::stop);
      awaitUntil(info::isFollower);
      long followerSince = System.nanoTime();

      // A rejected campaign makes it a follower again, which restarts the role's time.
      await()
          .atMost(timeoutMax.multipliedBy(4).minusMillis(500))
          .until(() ->
              Duration.ofNanos(System.nanoTime() - followerSince).toMillis()
                  > info.getRoleInfoProto().getRoleElapsedTimeMs() + 1_000);
    }
  }

  @Test
  void leaderThatLostItsFollowersWarns() {
    try (StoreCluster cluster = start("quorum-b")) {
      StoreNode leader = cluster.leader();

      cluster.nodes().stream()
          .map(StoreNode::node)
          .filter(id -> !id.equals(leader.node()))
          .forEach(cluster::stop);

      awaitWarning(leader.node());
    }
  }
}
