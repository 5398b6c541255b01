package io.leasehold.store.member.patches;

import static io.leasehold.testing.Proxies.proxy;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower that has every thread except that of its role. */
final class RatisThreadsTest {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final RaftGroupMemberId member =
      RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RaftGroupId.randomId());
  private final Map<String, Object> state =
      new HashMap<>(
          Map.of(
              "getLifeCycleState",
              LifeCycle.State.RUNNING,
              "getCurrentRole",
              RaftPeerRole.FOLLOWER,
              "isLeaderReady",
              false));
  private final DivisionInfo info = fake(DivisionInfo.class, state);
  private final RaftServer.Division division =
      fake(RaftServer.Division.class, Map.of("getMemberId", member, "getInfo", info));
  private final RatisThreads threads =
      new RatisThreads(
          fake(ServerView.class, Map.of("isBound", true, "isAlive", true, "division", division)));

  @BeforeEach
  void startPermanentThreads() {
    start("SegmentedRaftLogWorker");
    start("StateMachineUpdater");
    start("cacheEviction");
  }

  @AfterEach
  void endThreads() {
    end.complete(null);
  }

  @Test
  void missingRoleThreadIsReported() {
    assertThatThrownBy(this::checkOften).hasMessageContaining("for the role FOLLOWER");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FollowerState", "LeaderElection7", "LeaderStateImpl"})
  void threadOfEachRoleIsRecognized(String name) {
    start(name);

    assertThatCode(this::checkOften).doesNotThrowAnyException();
  }

  @Test
  void leaderNeedsAnAppenderForItsFollower() {
    state.put("isLeaderReady", true);
    state.put("getFollowerMatchIndices", new long[1]);
    start("LeaderStateImpl");
    assertThatThrownBy(this::checkOften).hasMessageContaining("LogAppenderDaemon");

    start(">n2-GrpcLogAppender-LogAppenderDaemon");

    assertThatCode(this::checkOften).doesNotThrowAnyException();
  }

  @Test
  void slowRoleChangeIsNotAFailure() {
    FutureTask<Boolean> checks = new FutureTask<>(this::checkOften, true);
    Thread supervisor = Threads.daemon("supervisor", checks);
    synchronized (division) {
      supervisor.start();
      awaitUntil(() -> checks.isDone() || supervisor.getState() == Thread.State.BLOCKED);
      start("FollowerState");
    }

    assertThat(checks).succeedsWithin(LIMIT);
  }

  @Test
  void threadThatEndsAfterSuccessfulChecksIsReported() throws InterruptedException {
    CompletableFuture<Void> death = new CompletableFuture<>();
    Thread role = Threads.daemon(member + "-FollowerState", death::join);
    role.start();
    checkOften();

    death.complete(null);
    role.join();

    assertThatThrownBy(this::checkOften).hasMessageContaining("for the role FOLLOWER");
  }

  private void checkOften() {
    for (int i = 0; i < 200; i++) {
      threads.check();
    }
  }

  private void start(String name) {
    Threads.daemon(member + "-" + name, end::join).start();
  }

  private static <T> T fake(Class<T> type, Map<String, Object> answers) {
    return proxy(type, (_, method, _) -> answers.get(method.getName()));
  }
}
