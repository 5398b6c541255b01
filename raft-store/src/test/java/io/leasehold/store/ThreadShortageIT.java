package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertServes;
import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.store.member.StoreNode;
import io.leasehold.testing.CallerContext;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Three members in a JVM for which the operating system starts no thread for a while. */
@EnabledOnOs(OS.LINUX)
final class ThreadShortageIT {

  @TempDir Path root;

  @Test
  void membersServeAgainAfterTheLeaderPausedDuringAShortage() throws Exception {
    run(PausedLeader.class);
  }

  static final class PausedLeader {
    public static void main(String[] args) throws Exception {
      ThreadLimit limit = new ThreadLimit(args[0]);
      StoreCluster cluster = servingCluster();
      // With a few threads to spare, an election fails at its later steps.
      for (int spare : new int[] {0, 1, 2, 4}) {
        RaftServer.Division leader = divisionOf(cluster.leader());
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        limit.impose(spare);
        CodeInjectionForTesting.put(
            GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
            (from, _, _) -> {
              if (leader.getId().equals(from)) {
                resumed.join();
              }
              return true;
            });
        await("the leader steps down").until(() -> !leader.getInfo().isLeader());
        assertNoneStops(cluster, Duration.ofSeconds(1));
        resumed.complete(null);
        // Longer than a thread of Ratis may be missing for any other reason.
        assertNoneStops(cluster, Duration.ofSeconds(spare == 0 ? 5 : 2));
        limit.lift();

        cluster.nodes().forEach(StoreAssertions::assertServes);
      }
      // Each member can still win an election.
      for (StoreNode node : cluster.nodes()) {
        await(node.node() + " leads")
            .ignoreExceptions()
            .until(() -> StoreCluster.get(node.transferLeadership(node.node()), LIMIT));
        assertServes(node);
      }
      assertNoneStops(cluster, Duration.ZERO);
    }
  }

  @Test
  void winnerOfAnElectionRecoversIfItsThreadsCannotStart() throws Exception {
    run(Winner.class);
  }

  static final class Winner {
    /** Ratis' injection point before a new leader starts its threads. */
    private static final String BEGINS_TO_LEAD = "LeaderState.placeholder";

    public static void main(String[] args) throws Exception {
      ThreadLimit limit = new ThreadLimit(args[0]);
      StoreCluster cluster = servingCluster();
      // The leader's own thread starts first, and then its appenders.
      for (int spare : new int[] {0, 1}) {
        AtomicBoolean imposed = new AtomicBoolean();
        CodeInjectionForTesting.put(
            BEGINS_TO_LEAD,
            (_, _, _) -> {
              if (!imposed.getAndSet(true)) {
                assertThatCode(() -> limit.impose(spare)).doesNotThrowAnyException();
              }
              return true;
            });
        StoreNode winner = cluster.follower();
        var _ = winner.transferLeadership(winner.node());
        await("a member has won").untilTrue(imposed);
        assertNoneStops(cluster, Duration.ofSeconds(4));
        limit.lift();

        cluster.nodes().forEach(StoreAssertions::assertServes);
      }
      assertNoneStops(cluster, Duration.ZERO);
    }
  }

  @Test
  void followersAppendAndSaveANewTermWithoutThreads() throws Exception {
    run(Followers.class);
  }

  static final class Followers {
    public static void main(String[] args) throws Exception {
      ThreadLimit limit = new ThreadLimit(args[0]);
      StoreCluster cluster = servingCluster();
      StoreNode leader = cluster.leader();
      RaftServer.Division follower = divisionOf(cluster.follower());
      limit.impose(0);
      for (StoreNode node : cluster.nodes()) {
        var pool = (ThreadPoolExecutor) RaftPort.field(divisionOf(node), "serverExecutor");
        pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        await("the idle threads have ended").until(() -> pool.getPoolSize() == 0);
      }
      assertServes(leader);

      long term = follower.getInfo().getCurrentTerm() + 1;
      RequestVoteRequestProto request =
          RequestVoteRequestProto.newBuilder()
              .setServerRequest(
                  RaftRpcRequestProto.newBuilder()
                      .setRequestorId(divisionOf(leader).getId().toByteString())
                      .setReplyId(follower.getId().toByteString())
                      .setRaftGroupId(
                          ProtoUtils.toRaftGroupIdProtoBuilder(
                              follower.getMemberId().getGroupId())))
              .setCandidateTerm(term)
              .setCandidateLastEntry(TermIndex.valueOf(0, 0).toProto())
              .build();
      assertThat(catchThrowable(() -> ((RaftServerProtocol) follower).requestVote(request)))
          .isInstanceOf(OutOfMemoryError.class);
      await("the term is saved")
          .until(() -> follower.getRaftStorage().getMetadataFile().getMetadata().getTerm() == term);

      limit.lift();
      cluster.nodes().forEach(StoreAssertions::assertServes);
    }
  }

  @Test
  void failedMemberStopsCompletelyAndClosesWithoutThreads() throws Exception {
    run(Failure.class);
  }

  static final class Failure {
    public static void main(String[] args) throws Exception {
      ThreadLimit limit = new ThreadLimit(args[0]);
      StoreCluster cluster = servingCluster();
      StoreNode failed = cluster.follower();
      RaftServer.Division division = divisionOf(failed);
      int port = cluster.member(failed.node()).port();

      limit.impose(0);
      failed.abort(new IllegalStateException("simulated"));

      await("it neither votes nor appends").until(() -> !division.getInfo().isAlive());
      await("its port is closed")
          .untilAsserted(() ->
              assertThatThrownBy(() -> new Socket("127.0.0.1", port).close())
                  .isInstanceOf(ConnectException.class));
      assertThat(failed.status().failure().orElseThrow()).contains("simulated");

      cluster.stop(failed.node());
      limit.lift();
      assertServes(cluster.start(failed.node()));
    }
  }

  @Test
  void capturedContextOutlastsAShortage() throws Exception {
    run(CapturedContext.class);
  }

  static final class CapturedContext {
    public static void main(String[] args) throws Exception {
      ThreadLimit limit = new ThreadLimit(args[0]);
      CallerContext application = CallerContext.of("application");
      ThreadContext context = application.call(ThreadContext::capture);
      CompletableFuture<CallerContext> seen = new CompletableFuture<>();
      Runnable task = () -> seen.complete(CallerContext.current());

      limit.impose(0);
      assertThat(context.tryStart("task", task)).isFalse();
      limit.lift();

      assertThat(context.tryStart("task", task)).isTrue();
      assertThat(seen.join()).isEqualTo(application.loaderOnly());
    }
  }

  private void run(Class<?> scenario) throws Exception {
    try (ThreadLimit limit = ThreadLimit.create()) {
      new ChildJvm(root).run(scenario, limit.group());
    }
  }

  private static void assertNoneStops(StoreCluster cluster, Duration time) {
    await("no member stops")
        .during(time)
        .failFast(() ->
            assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.status().failure()).isEmpty()))
        .until(() -> true);
  }

  private static StoreCluster servingCluster() {
    Awaitility.pollInSameThread();
    StoreCluster cluster = StoreCluster.start(Path.of("data"));
    cluster.nodes().forEach(StoreAssertions::assertServes);
    return cluster;
  }

  private static RaftServer.Division divisionOf(StoreNode node) {
    return RaftPort.divisionOf(node).orElseThrow();
  }

  private static ConditionFactory await(String fact) {
    return Awaitility.await(fact).atMost(LIMIT);
  }
}
