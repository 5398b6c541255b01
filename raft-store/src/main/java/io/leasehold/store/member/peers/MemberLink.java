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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc.AdminProtocolServiceStub;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * One connection and request stream to another member, created lazily and after each failure.
 * Thread-safe. Replies complete on gRPC's threads and failures on the given executor, never under a
 * lock.
 *
 * <p>Ratis' client is unsuitable: it retries, orders requests and fails the whole stream on one
 * not-leader response. Here each request is independent, is sent once and has its own outcome.
 */
public final class MemberLink implements AutoCloseable {

  /**
   * After this long without a response, the next request reconnects. TCP would take about 15
   * minutes to detect a vanished host.
   */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

  private static final String CLOSED = "the node is closed";

  private final Member member;
  private final MemberChannels channels;
  private final Ticker ticker;
  private final Executor failures;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private @Nullable ManagedChannel channel;

  /** The route with which the channel was opened. */
  @GuardedBy("lock")
  private Optional<Routes.Pin> pin = Optional.empty();

  @GuardedBy("lock")
  private @Nullable Stream stream;

  @GuardedBy("lock")
  private @Nullable Runnable onBroken;

  @GuardedBy("lock")
  private boolean closed;

  /**
   * @param failures fails the futures; must still run tasks while the link closes
   */
  public MemberLink(Member member, MemberChannels channels, Ticker ticker, Executor failures) {
    this.member = member;
    this.channels = channels;
    this.ticker = ticker;
    this.failures = failures;
  }

  public Member member() {
    return member;
  }

  /**
   * Sends a request, without a timeout.
   *
   * @return the reply, which may be a rejection; fails with {@link LinkException}
   */
  public CompletableFuture<RaftClientReply> send(RaftClientRequest request) {
    CompletableFuture<RaftClientReply> reply = new CompletableFuture<>();
    Stream current;
    try {
      current = stream(request.getCallId(), reply);
    } catch (RuntimeException e) {
      reply.completeExceptionally(
          new LinkException("cannot connect to member " + member.id(), true, e));
      return reply;
    }
    try {
      current.send(ClientProtoUtils.toRaftClientRequestProto(request));
    } catch (RuntimeException e) {
      current.fail(e);
    }
    return reply;
  }

  private Stream stream(long callId, CompletableFuture<RaftClientReply> reply) {
    ManagedChannel suspect = null;
    try {
      synchronized (lock) {
        if (closed) {
          throw new IllegalStateException(CLOSED);
        }
        Stream current = stream;
        if (current != null && current.isSilent()) {
          suspect = channel;
          channel = null;
          current = null;
        }
        if (current == null || !current.add(callId, reply)) {
          current = new Stream(connect());
          stream = current;
          var _ = current.add(callId, reply);
        }
        return current;
      }
    } finally {
      if (suspect != null) {
        suspect.shutdownNow();
      }
    }
  }

  @GuardedBy("lock")
  private ManagedChannel connect() {
    ManagedChannel current = channel;
    if (current == null) {
      pin = channels.routes().pin(member);
      current = channels.open(member, pin);
      channel = current;
    } else {
      // gRPC would back off for up to two minutes and fail every call meanwhile.
      current.resetConnectBackoff();
    }
    return current;
  }

  /**
   * Connects, and runs a task once as soon as the connection breaks or is dropped. One task at a
   * time: another one replaces it.
   */
  public void onBroken(Runnable task) {
    ManagedChannel current;
    synchronized (lock) {
      if (closed) {
        return;
      }
      onBroken = task;
      current = connect();
    }
    awaitDisconnect(current, task);
  }

  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  private void awaitDisconnect(ManagedChannel watched, Runnable task) {
    boolean dropped;
    synchronized (lock) {
      if (onBroken != task) {
        return;
      }
      dropped = channel != watched;
    }
    ConnectivityState state = watched.getState(true);
    if (dropped || state == ConnectivityState.SHUTDOWN) {
      broken(task);
    } else if (state == ConnectivityState.READY) {
      watched.notifyWhenStateChanged(state, () -> broken(task));
    } else {
      watched.notifyWhenStateChanged(state, () -> awaitDisconnect(watched, task));
    }
  }

  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  private void broken(Runnable task) {
    synchronized (lock) {
      if (onBroken != task) {
        return;
      }
      onBroken = null;
    }
    task.run();
  }

  public boolean isConnected() {
    return currentChannel().filter(on -> on.getState(false) == ConnectivityState.READY).isPresent();
  }

  /** Returns the channel without connecting; empty until the next request after a disconnect. */
  Optional<ManagedChannel> currentChannel() {
    synchronized (lock) {
      return Optional.ofNullable(channel);
    }
  }

  /** Fails pending requests after a leader change, so that callers retry with the new leader. */
  public void abandon() {
    Stream current;
    synchronized (lock) {
      current = stream;
    }
    if (current != null) {
      current.abandon();
    }
  }

  /** Drops the connection and fails pending requests. The next request reconnects. */
  public void disconnect() {
    ManagedChannel dropped;
    synchronized (lock) {
      dropped = channel;
      channel = null;
      stream = null;
    }
    if (dropped != null) {
      dropped.shutdownNow();
    }
  }

  public CompletableFuture<PeerInfo> fetchInfo(Duration limit) {
    return fetchInfo(PeerQuestion.PLAIN, limit);
  }

  public CompletableFuture<PeerInfo> fetchInfo(PeerQuestion question, Duration limit) {
    ManagedChannel current;
    Optional<Routes.Pin> route;
    synchronized (lock) {
      if (closed) {
        return CompletableFuture.failedFuture(new IllegalStateException(CLOSED));
      }
      current = connect();
      route = pin;
    }
    return MemberChannels.ask(current, route, question, limit);
  }

  private Optional<ManagedChannel> channel() {
    synchronized (lock) {
      return closed ? Optional.empty() : Optional.of(connect());
    }
  }

  /**
   * Requests a leadership transfer.
   *
   * @return whether it succeeded; if false, it may still happen later
   */
  public CompletableFuture<Boolean> askToTransfer(TransferLeadershipRequest request) {
    return administer(
            Duration.ofMillis(request.getTimeoutMs()),
            (admin, answer) ->
                admin.transferLeadership(
                    ClientProtoUtils.toTransferLeadershipRequestProto(request), answer))
        .handle((reply, failure) -> failure == null && reply.isSuccess());
  }

  /** Requests a membership change from the leader. */
  public CompletableFuture<RaftClientReply> askToConfigure(
      SetConfigurationRequest request, Duration limit) {
    return administer(
        limit,
        (admin, answer) ->
            admin.setConfiguration(
                ClientProtoUtils.toSetConfigurationRequestProto(request), answer));
  }

  private CompletableFuture<RaftClientReply> administer(
      Duration limit,
      BiConsumer<AdminProtocolServiceStub, StreamObserver<RaftClientReplyProto>> call) {
    CompletableFuture<RaftClientReply> done = new CompletableFuture<>();
    Optional<ManagedChannel> current = channel();
    if (current.isEmpty()) {
      done.completeExceptionally(new IllegalStateException(CLOSED));
      return done;
    }
    call.accept(
        AdminProtocolServiceGrpc.newStub(current.get())
            // Leave the member time to report its own timeout.
            .withDeadlineAfter(limit.plusMillis(500).toMillis(), TimeUnit.MILLISECONDS),
        new StreamObserver<RaftClientReplyProto>() {
          @Override
          public void onNext(RaftClientReplyProto reply) {
            try {
              done.complete(ClientProtoUtils.toRaftClientReply(ReplySanitizer.of(reply)));
            } catch (RuntimeException e) {
              done.completeExceptionally(e);
            }
          }

          @Override
          public void onError(Throwable t) {
            done.completeExceptionally(GrpcUtil.unwrapThrowable(t));
          }

          @Override
          public void onCompleted() {
            done.completeExceptionally(
                new IllegalStateException("the call ended without a response"));
          }
        });
    return done;
  }

  /** Disconnects permanently and fails pending requests. */
  @Override
  public void close() {
    ManagedChannel toClose;
    Stream toFail;
    synchronized (lock) {
      closed = true;
      onBroken = null;
      toClose = channel;
      toFail = stream;
      channel = null;
      stream = null;
    }
    if (toClose != null) {
      toClose.shutdownNow();
    }
    if (toFail != null) {
      toFail.fail(new IllegalStateException(CLOSED));
    }
    if (toClose != null) {
      awaitTermination(toClose);
    }
  }

  private static void awaitTermination(ManagedChannel channel) {
    try {
      var _ = channel.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** A stream and its pending requests. */
  private final class Stream implements StreamObserver<RaftClientReplyProto> {

    private final Object streamLock = new Object();

    @GuardedBy("streamLock")
    private final Map<Long, CompletableFuture<RaftClientReply>> unanswered = new HashMap<>();

    @GuardedBy("streamLock")
    private boolean failed;

    /** The start of the current wait for a response. */
    @GuardedBy("streamLock")
    private long waitingSinceNanos;

    private final Object sendLock = new Object();
    private final ManagedChannel on;

    @GuardedBy("sendLock")
    private @Nullable StreamObserver<RaftClientRequestProto> requests;

    Stream(ManagedChannel on) {
      this.on = on;
    }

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

  /** A request got no reply. */
  public static final class LinkException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean neverSent;

    LinkException(String message, boolean neverSent, Throwable cause) {
      super(message, cause);
      this.neverSent = neverSent;
    }

    /** Whether the request certainly has not left this node. */
    public boolean neverSent() {
      return neverSent;
    }
  }
}
