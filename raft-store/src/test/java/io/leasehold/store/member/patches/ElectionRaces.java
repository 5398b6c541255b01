package io.leasehold.store.member.patches;

import static io.leasehold.testing.Waits.awaitPresent;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.Timestamp;

/**
 * Races a server's election thread against a holder of the server's monitor. It impersonates one of
 * the two other voters, neither of which may be running.
 */
public final class ElectionRaces implements AutoCloseable {

  /**
   * Ratis' injection point before a new leader's appenders start. One test at a time can use it.
   */
  public static final String TAKES_OFFICE = "LeaderState.placeholder";

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final RaftServer.Division server;
  private final RaftPeer voter;
  private final Server port;
  private final BlockingQueue<RequestVoteRequestProto> requests = new LinkedBlockingQueue<>();
  private final BlockingQueue<Runnable> grants = new LinkedBlockingQueue<>();

  public ElectionRaces(RaftServer.Division server, RaftPeer voter) throws IOException {
    this.server = server;
    this.voter = voter;
    InetSocketAddress address = NetUtils.createSocketAddr(voter.getAddress());
    port = NettyServerBuilder.forAddress(address).addService(new Voter()).build().start();
    // The connection may be backing off from the time when this port was closed.
    RatisInternals.dropConnection(server, voter.getId());
  }

  /** Grants a pre-vote, and returns whether the term rises while the monitor is held. */
  public boolean termRisesWithoutTheMonitor() throws Exception {
    long term = term();
    timeOut();
    Runnable preVote = nextGrant();
    synchronized (server) {
      preVote.run();
      awaitUntil(() -> term() > term || blockedElection().isPresent());
      return term() > term;
    }
  }

  /**
   * Lets the server win an election. Before it takes office, it hears of a later term and times out
   * again. Returns whether it then leads that term, in which nobody has voted for it.
   */
  public boolean leadsWithoutAVote() throws Exception {
    timeOut();
    nextGrant().run();
    Runnable vote = nextGrant();
    long winner;
    synchronized (server) {
      vote.run();
      winner = awaitPresent(this::blockedElection).getThreadId();
      ScriptedPeer leader = new ScriptedPeer(voter.getId(), term() + 1, server.getMemberId());
      var _ = RatisInternals.append(server, leader.append(ScriptedPeer.at(1, 99), -1));
      timeOut();
    }
    awaitUntil(() -> ManagementFactory.getThreadMXBean().getThreadInfo(winner) == null);
    return server.getInfo().isLeader();
  }

  /** Requests an election that gets no response, and returns whether a pre-vote follows it. */
  public boolean preVotesAfterARequestedRound() throws Exception {
    requestElection();
    await().atMost(LIMIT).until(requests::poll, first -> first != null && !first.getPreVote());
    return await().atMost(LIMIT).until(requests::poll, Objects::nonNull).getPreVote();
  }

  /**
   * Lets the server win an election, and stalls it for an election timeout before its appenders
   * start. Returns whether it yields to a pre-vote that has arrived meanwhile.
   */
  public boolean yieldsAfterASlowStart(Callable<Boolean> sendPreVote) throws Exception {
    CompletableFuture<Void> stall = new CompletableFuture<>();
    CodeInjectionForTesting.put(
        TAKES_OFFICE,
        (_, _, _) -> {
          if (Thread.holdsLock(server)) {
            stall.join();
          }
          return true;
        });
    FutureTask<Boolean> preVote = new FutureTask<>(sendPreVote);
    try {
      elect();
      new Thread(preVote).start();
      awaitElectionTimeout();
    } finally {
      stall.complete(null);
      CodeInjectionForTesting.remove(TAKES_OFFICE);
    }
    return preVote.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Makes the server a leader. It never becomes ready, because nobody accepts its appends. */
  public void elect() throws Exception {
    requestElection();
    awaitUntil(() -> {
      Optional.ofNullable(grants.poll()).ifPresent(Runnable::run);
      return server.getInfo().isLeader();
    });
  }

  /** Lets the longest election timeout pass. Ratis runs on real time. */
  public void awaitElectionTimeout() {
    Timestamp start = Timestamp.currentTime();
    awaitUntil(() -> start.elapsedTimeMs() > server.properties().maxRpcTimeoutMs());
  }

  /** Returns a pre-vote with a longer log, which a leader rejects unless it steps down. */
  public RequestVoteRequestProto preVote() {
    RequestVoteRequestProto vote =
        new ScriptedPeer(voter.getId(), term(), server.getMemberId())
            .vote(ScriptedPeer.at(term(), 99));
    return vote.toBuilder().setPreVote(true).build();
  }

  /** Returns a thread that waits for a server's monitor within a class. */
  public static Optional<ThreadInfo> blockedIn(String className, RaftServer.Division server) {
    return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
        .filter(thread -> thread.getThreadState() == Thread.State.BLOCKED)
        .filter(thread -> thread.getLockInfo() != null)
        .filter(
            thread -> thread.getLockInfo().getIdentityHashCode() == System.identityHashCode(server))
        .filter(thread ->
            Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith(className)))
        .findAny();
  }

  private Optional<ThreadInfo> blockedElection() {
    return blockedIn(".LeaderElection", server);
  }

  /** Starts an election without a pre-vote, whatever the server's role. */
  private void requestElection() throws Exception {
    synchronized (server) {
      ScriptedPeer leader = new ScriptedPeer(voter.getId(), term() + 1, server.getMemberId());
      var _ = RatisInternals.append(server, leader.append(ScriptedPeer.at(1, 99), -1));
      campaign(true);
    }
  }

  /** Does what the election timer does. */
  private void timeOut() throws ReflectiveOperationException {
    campaign(false);
  }

  private void campaign(boolean requested) throws ReflectiveOperationException {
    Method change = server.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
    change.setAccessible(true);
    change.invoke(server, requested);
  }

  private Runnable nextGrant() throws InterruptedException {
    return Objects.requireNonNull(grants.poll(LIMIT.toSeconds(), TimeUnit.SECONDS), "no request");
  }

  private long term() {
    return server.getInfo().getCurrentTerm();
  }

  @Override
  public void close() {
    port.shutdownNow();
  }

  private final class Voter extends RaftServerProtocolServiceImplBase {

    @Override
    public void requestVote(
        RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
      requests.add(request);
      grants.add(() -> {
        reply.onNext(
            RequestVoteReplyProto.newBuilder()
                .setTerm(request.getCandidateTerm())
                .setServerReply(
                    RaftRpcReplyProto.newBuilder()
                        .setReplyId(voter.getId().toByteString())
                        .setSuccess(true))
                .build());
        reply.onCompleted();
      });
    }
  }
}
