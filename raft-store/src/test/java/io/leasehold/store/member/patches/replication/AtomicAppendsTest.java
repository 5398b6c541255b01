package io.leasehold.store.member.patches.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.member.connections.RecordedCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/**
 * A follower appends atomically with respect to role changes, and acknowledges only flushed
 * entries.
 */
final class AtomicAppendsTest {

  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Member member = new Member();
  private final AtomicAppends guard = new AtomicAppends(member);
  private final Call<AppendEntriesRequestProto, AppendEntriesReplyProto> call = appends();

  @Test
  void aFollowerAppendsUnderTheLockOfItsRole() {
    member.settledFor = 5;

    call.from(
            guard,
            _ -> {
              assertThat(Thread.holdsLock(member.lock)).isTrue();
              call.reply(success(9));
            })
        .onMessage(append(5));

    assertThat(call.sent).hasSize(1);
    assertThat(call.closed).isEmpty();
    assertThat(member.requests).as("already a follower").isEmpty();
  }

  /** Becoming a follower waits for the candidacy to end, which must not happen under the lock. */
  @Test
  void nonFollowerFirstBecomesAFollowerThroughAnEmptyAppend() {
    call.from(guard, _ -> call.reply(success(9))).onMessage(append(5));

    assertThat(member.requests)
        .singleElement()
        .satisfies(request -> {
          assertThat(request.getEntriesCount()).isZero();
          assertThat(request.getLeaderTerm()).isEqualTo(5);
          assertThat(request.getLeaderCommit()).as("commits nothing").isEqualTo(-1);
        });
    assertThat(call.sent).hasSize(1);
  }

  /** For example, the member may already lead a later term and have committed its own entries. */
  @Test
  void memberThatDoesNotBecomeAFollowerAppendsNothing() {
    member.follows = false;

    call.from(guard, _ -> fail("appended")).onMessage(append(5));

    assertThat(call.closed).containsExactly(Status.Code.INTERNAL);
    call.end();
    assertThat(call.closed).as("closed once").hasSize(1);
  }

  /** A concurrent vote request waits, and so takes the new entries into account. */
  @Test
  void roleDoesNotChangeDuringAnAppend() throws Exception {
    member.settledFor = 5;
    CountDownLatch appending = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    AtomicInteger voted = new AtomicInteger();
    ServerCall.Listener<AppendEntriesRequestProto> server =
        call.from(
            guard,
            _ -> {
              appending.countDown();
              await().atMost(LIMIT).until(() -> proceed.getCount() == 0);
              call.reply(success(voted.get() == 0 ? 9 : 99));
            });
    Thread append = new Thread(() -> server.onMessage(append(5)));
    append.start();
    appending.await();
    Thread vote =
        new Thread(() -> {
          synchronized (member.lock) {
            voted.incrementAndGet();
          }
        });
    vote.start();
    await().atMost(LIMIT).until(() -> vote.getState() == Thread.State.BLOCKED);
    proceed.countDown();
    append.join();
    vote.join();

    assertThat(call.sent).hasSize(1);
  }

  @Test
  void heartbeatsAndVotesPassTheGuardWithoutLocking() throws Exception {
    AtomicInteger handled = new AtomicInteger();
    Call<RequestVoteRequestProto, RequestVoteReplyProto> vote =
        new Call<>(RaftServerProtocolServiceGrpc.getRequestVoteMethod());
    Thread other =
        new Thread(() -> {
          call.from(guard, _ -> handled.incrementAndGet())
              .onMessage(append(5).toBuilder().clearEntries().build());
          vote.from(guard, _ -> handled.incrementAndGet())
              .onMessage(RequestVoteRequestProto.getDefaultInstance());
        });

    synchronized (member.lock) {
      other.start();
      await().atMost(LIMIT).until(() -> handled.get() == 2);
    }
    other.join();

    assertThat(member.requests).isEmpty();
  }

  /**
   * Without a previous entry in the request, Ratis would commit one more entry, whichever leader
   * wrote it.
   */
  @Test
  void commitIndexIsCappedAtTheRequestsLastEntry() {
    member.settledFor = 5;
    List<Long> commits = new ArrayList<>();
    ServerCall.Listener<AppendEntriesRequestProto> server =
        call.from(guard, request -> commits.add(request.getLeaderCommit()));
    AppendEntriesRequestProto heartbeat =
        append(5).toBuilder().clearEntries().setLeaderCommit(7).build();
    TermIndexProto entry7 = TermIndexProto.newBuilder().setIndex(7).build();

    server.onMessage(heartbeat);
    server.onMessage(heartbeat.toBuilder().setPreviousLog(entry7).build());
    server.onMessage(heartbeat.toBuilder().setPreviousLog(entry7).setLeaderCommit(8).build());
    server.onMessage(append(5).toBuilder().setLeaderCommit(10).build());
    server.onMessage(append(5).toBuilder().setLeaderCommit(8).build());

    assertThat(commits).containsExactly(-1L, 7L, 7L, 9L, 8L);
  }

  /**
   * Until the truncation ends, Ratis' flushed index may cover entries that are being removed. The
   * member must not use it to acknowledge entries, or to count itself in a quorum as leader.
   */
  @Test
  void truncationBlocksAppendsAndElections() throws Exception {
    AtomicInteger appended = new AtomicInteger();
    Thread one = startTruncatingAppend(appended);
    assertThat(member.requests).singleElement().isEqualTo(append(5));
    Thread two = appending(appended);
    Thread campaign =
        new Thread(() -> {
          synchronized (member.lock) {
            appended.addAndGet(100);
          }
        });
    campaign.start();
    await()
        .atMost(LIMIT)
        .until(() ->
            two.getState() == Thread.State.BLOCKED && campaign.getState() == Thread.State.BLOCKED);
    assertThat(appended).hasValue(0);

    member.truncates = false;
    member.response.complete(null);
    one.join();
    two.join();
    campaign.join();
    assertThat(appended).hasValue(102);
    assertThat(member.requests).as("truncated once").hasSize(1);
  }

  @Test
  void closedServerStopsWaitingForATruncation() throws Exception {
    AtomicInteger appended = new AtomicInteger();
    Thread append = startTruncatingAppend(appended);

    member.alive = false;
    append.join();

    assertThat(appended).hasValue(0);
  }

  /** Starts an append that needs a truncation, and returns once it is waiting for that. */
  private Thread startTruncatingAppend(AtomicInteger appended) {
    member.settledFor = 5;
    member.truncates = true;
    Thread append = appending(appended);
    await().atMost(LIMIT).until(() -> append.getState() == Thread.State.TIMED_WAITING);
    return append;
  }

  /** Starts an append on a separate call and thread. */
  private Thread appending(AtomicInteger appended) {
    ServerCall.Listener<AppendEntriesRequestProto> server =
        appends().from(guard, _ -> appended.incrementAndGet());
    Thread append = new Thread(() -> server.onMessage(append(5)));
    append.start();
    return append;
  }

  /** Ratis acknowledges a repeated entry immediately. */
  @Test
  void unflushedEntryIsNotAcknowledged() {
    member.settledFor = 5;
    member.flushed = 8;
    call.from(
            guard,
            _ -> {
              call.reply(success(8));
              call.reply(success(9));
              call.reply(success(8));
            })
        .onMessage(append(5));

    assertThat(call.sent).hasSize(1);
    assertThat(call.closed).containsExactly(Status.Code.INTERNAL);
  }

  @Test
  void heartbeatAndInconsistencyResponsesNeedNoFlush() {
    member.settledFor = 5;
    member.flushed = 8;
    call.from(
            guard,
            _ -> {
              call.reply(success(9).toBuilder().setResult(AppendResult.INCONSISTENCY).build());
              call.reply(success(9).toBuilder().setIsHearbeat(true).build());
            })
        .onMessage(append(5));

    assertThat(call.sent).hasSize(2);
    assertThat(call.closed).isEmpty();
  }

  /** A fake server whose term and role the test controls. */
  private static final class Member implements AtomicAppends.Server {

    private final Object lock = new Object();
    private final List<AppendEntriesRequestProto> requests = new ArrayList<>();
    private long settledFor;
    private long flushed = 9;
    private final CompletableFuture<?> response = new CompletableFuture<>();
    private boolean follows = true;
    private volatile boolean truncates;
    private volatile boolean alive = true;
    private volatile boolean bound = true;

    @Override
    public boolean isBound() {
      return bound;
    }

    @Override
    public Object lock() {
      return lock;
    }

    @Override
    public boolean isAlive() {
      return alive;
    }

    @Override
    public boolean isSettledFor(long leaderTerm) {
      return settledFor == leaderTerm;
    }

    @Override
    public boolean isCutBy(AppendEntriesRequestProto request) {
      return truncates;
    }

    @Override
    public CompletableFuture<?> append(AppendEntriesRequestProto request) {
      requests.add(request);
      if (request.getEntriesCount() > 0) {
        return response;
      }
      assertThat(Thread.holdsLock(lock)).isFalse();
      if (follows) {
        settledFor = request.getLeaderTerm();
      }
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void appending(AppendEntriesRequestProto request, Runnable process) {
      process.run();
    }

    @Override
    public long term() {
      return settledFor;
    }

    @Override
    public Optional<TermIndex> uncommittedEntry(long index) {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<?> truncate(long index) {
      throw new AssertionError("only a snapshot truncates without an append");
    }

    @Override
    public void offering(InstallSnapshotRequestProto chunk, Runnable process) {
      throw new AssertionError("an append is no snapshot chunk");
    }

    @Override
    public long flushedIndex() {
      return flushed;
    }
  }

  private static Call<AppendEntriesRequestProto, AppendEntriesReplyProto> appends() {
    return new Call<>(RaftServerProtocolServiceGrpc.getAppendEntriesMethod());
  }

  private static AppendEntriesRequestProto append(long leaderTerm) {
    return AppendEntriesRequestProto.newBuilder()
        .setLeaderTerm(leaderTerm)
        .addEntries(LogEntryProto.newBuilder().setIndex(9))
        .build();
  }

  private static AppendEntriesReplyProto success(long matchIndex) {
    return AppendEntriesReplyProto.newBuilder()
        .setResult(AppendResult.SUCCESS)
        .setMatchIndex(matchIndex)
        .build();
  }

  private interface Handler<Q> {
    void handle(Q request);
  }

  /** A call that records the server's responses. */
  private static final class Call<Q, R> extends RecordedCall<Q, R> {

    private ServerCall<Q, R> guarded = this;

    Call(MethodDescriptor<Q, R> method) {
      super(method);
    }

    /** Starts the call through the guard, and returns the server's listener. */
    Listener<Q> from(AtomicAppends guard, Handler<Q> handler) {
      return guard.interceptCall(
          this,
          new Metadata(),
          (call, _) -> {
            guarded = call;
            return new Listener<>() {
              @Override
              public void onMessage(Q message) {
                handler.handle(message);
              }
            };
          });
    }

    @SuppressWarnings("unchecked")
    void reply(AppendEntriesReplyProto reply) {
      guarded.sendMessage((R) reply);
    }

    void end() {
      guarded.close(Status.OK, new Metadata());
    }
  }
}
