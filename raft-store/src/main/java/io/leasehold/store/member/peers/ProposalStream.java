package io.leasehold.store.member.peers;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.Member;
import io.leasehold.store.member.patches.ReplySanitizer;
import io.leasehold.time.Ticker;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** One stream of Raft requests to another member, and its pending requests. Thread-safe. */
final class ProposalStream implements StreamObserver<RaftClientReplyProto> {

  /**
   * After this long without a response, the next request reconnects. TCP would take about 15
   * minutes to detect a vanished host.
   */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

  private final Member member;
  private final ManagedChannel on;
  private final Ticker ticker;
  private final Executor failures;
  private final Object streamLock = new Object();

  @GuardedBy("streamLock")
  private final Map<Long, CompletableFuture<RaftClientReply>> unanswered = new HashMap<>();

  @GuardedBy("streamLock")
  private boolean failed;

  /** The start of the current wait for a response. */
  @GuardedBy("streamLock")
  private long waitingSinceNanos;

  private final Object sendLock = new Object();

  @GuardedBy("sendLock")
  private @Nullable StreamObserver<RaftClientRequestProto> requests;

  ProposalStream(Member member, ManagedChannel on, Ticker ticker, Executor failures) {
    this.member = member;
    this.on = on;
    this.ticker = ticker;
    this.failures = failures;
  }

  /** Registers a request before it is sent; false if the stream has failed. */
  boolean add(long callId, CompletableFuture<RaftClientReply> reply) {
    synchronized (streamLock) {
      if (failed) {
        return false;
      }
      if (unanswered.isEmpty()) {
        waitingSinceNanos = ticker.nanos();
      }
      unanswered.put(callId, reply);
      return true;
    }
  }

  boolean isSilent() {
    synchronized (streamLock) {
      return !unanswered.isEmpty() && ticker.nanos() - waitingSinceNanos > SILENCE_MAX.toNanos();
    }
  }

  void send(RaftClientRequestProto request) {
    synchronized (sendLock) {
      if (requests == null) {
        requests = RaftClientProtocolServiceGrpc.newStub(on).unordered(this);
      }
      requests.onNext(request);
    }
  }

  @Override
  public void onNext(RaftClientReplyProto proto) {
    CompletableFuture<RaftClientReply> reply;
    synchronized (streamLock) {
      reply = unanswered.remove(proto.getRpcReply().getCallId());
      waitingSinceNanos = ticker.nanos();
    }
    if (reply != null) {
      complete(reply, proto);
    }
  }

  private void complete(CompletableFuture<RaftClientReply> reply, RaftClientReplyProto proto) {
    RaftClientReply decoded;
    try {
      decoded = ClientProtoUtils.toRaftClientReply(ReplySanitizer.of(proto));
    } catch (RuntimeException e) {
      reply.completeExceptionally(
          new LinkException("member " + member.id() + " sent a malformed reply", false, e));
      return;
    }
    reply.complete(decoded);
  }

  @Override
  public void onError(Throwable t) {
    fail(t);
  }

  @Override
  public void onCompleted() {
    fail(new IllegalStateException("the member has ended the stream"));
  }

  /** gRPC may call this inside {@link #send}, so futures fail on the executor. */
  void fail(Throwable cause) {
    synchronized (streamLock) {
      failed = true;
    }
    failUnanswered(cause);
  }

  void abandon() {
    failUnanswered(new IllegalStateException("the leader has changed"));
  }

  private void failUnanswered(Throwable cause) {
    List<CompletableFuture<RaftClientReply>> toFail;
    synchronized (streamLock) {
      toFail = List.copyOf(unanswered.values());
      unanswered.clear();
    }
    if (!toFail.isEmpty()) {
      LinkException failure = failure(cause);
      failures.execute(() -> toFail.forEach(reply -> reply.completeExceptionally(failure)));
    }
  }

  private LinkException failure(Throwable cause) {
    boolean neverSent = wasNeverConnected(cause);
    String message =
        neverSent
            ? "member " + member.id() + " cannot be reached at " + member.address()
            : "the connection to member " + member.id() + " has failed";
    return new LinkException(message, neverSent, cause);
  }

  /** These failures occur only while connecting, so nothing was sent. */
  private static boolean wasNeverConnected(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof ConnectException || each instanceof UnknownHostException) {
        return true;
      }
    }
    return false;
  }
}
