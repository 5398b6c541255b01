package io.leasehold.store.member.peers;

import static io.leasehold.store.member.peers.AdminCalls.CLOSED;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.Member;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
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
  private @Nullable ProposalStream stream;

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
    ProposalStream current;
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

  private ProposalStream stream(long callId, CompletableFuture<RaftClientReply> reply) {
    ManagedChannel suspect = null;
    try {
      synchronized (lock) {
        if (closed) {
          throw new IllegalStateException(CLOSED);
        }
        ProposalStream current = stream;
        if (current != null && current.isSilent()) {
          suspect = channel;
          channel = null;
          current = null;
        }
        if (current == null || !current.add(callId, reply)) {
          current = new ProposalStream(member, connect(), ticker, failures);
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
    ProposalStream current;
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

  public AdminCalls admin() {
    return new AdminCalls(this::channel);
  }

  private Optional<ManagedChannel> channel() {
    synchronized (lock) {
      return closed ? Optional.empty() : Optional.of(connect());
    }
  }

  /** Disconnects permanently and fails pending requests. */
  @Override
  public void close() {
    ManagedChannel toClose;
    ProposalStream toFail;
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
}
