package io.leasehold.store.member.patches;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Finishes a role change that could not start its thread. Thread-safe.
 *
 * <p>Ratis starts a thread for each role and each vote request, and leaves the change half done if
 * that fails. The member never campaigns again, its next role change waits forever for the thread's
 * end, and a new term is never saved. Here, such a candidate or leader becomes a follower, and a
 * follower saves its term. It votes and appends without its thread, which only times elections and
 * is started as soon as possible.
 *
 * <p>One race remains. If a peer's request arrives at the instant at which a role change fails, one
 * gRPC thread can block permanently. The member may then not campaign until it has voted in an
 * election.
 */
public final class RoleThreads implements ServerInterceptor {

  private static final QueuedLogger LOG = QueuedLogger.of(RoleThreads.class);

  private final ServerView local;
  private volatile @Nullable Roles roles;

  /** The last follower thread that failed to start, once its term is saved. */
  private volatile @Nullable Thread deferred;

  /** The last election thread that failed to start another thread. */
  private volatile @Nullable Thread failedElection;

  private record Roles(
      AtomicReference<?> follower, AtomicReference<?> election, AtomicReference<?> leader) {}

  public RoleThreads(ServerView local) {
    this.local = local;
  }

  /** Called once, before the server exchanges any message with its group. */
  public void install() throws IOException {
    try {
      Object role = RatisNames.SERVER_ROLE.get(local.division());
      roles =
          new Roles(
              (AtomicReference<?>) RatisNames.ROLE_FOLLOWER.get(role),
              (AtomicReference<?>) RatisNames.ROLE_ELECTION.get(role),
              (AtomicReference<?>) RatisNames.ROLE_LEADER.get(role));
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot access Ratis' roles; use a supported version", e);
    }
  }

  /** Called by each election thread when it begins. */
  public void watchElection() {
    Thread.UncaughtExceptionHandler usual = Thread.currentThread().getUncaughtExceptionHandler();
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, failure) -> {
          if (Threads.isShortage(failure)) {
            failedElection = thread;
            finishRoleChange();
          } else {
            usual.uncaughtException(thread, failure);
          }
        });
  }

  /** Whether the term may be in memory only. The result is stable under the server's monitor. */
  public boolean hasUnsavedTerm() {
    Thread follower = unstartedFollower();
    return follower != null && !follower.equals(deferred);
  }

  /**
   * Tries to start a missing thread. Call it periodically.
   *
   * @return whether one was missing
   */
  public boolean resume() {
    if (unstartedFollower() == null && !cannotLeadOrCampaign()) {
      return false;
    }
    synchronized (RatisInternals.lock(local.division())) {
      finishRoleChange();
      Thread follower = unstartedFollower();
      if (follower != null && local.isAlive()) {
        var _ = Threads.tryStart(follower);
      }
      return follower != null;
    }
  }

  private void finishRoleChange() {
    if (!hasUnsavedTerm() && !cannotLeadOrCampaign()) {
      return;
    }
    RaftServer.Division division = local.division();
    // Every role change holds this monitor, so a thread that is still new has failed to start.
    synchronized (RatisInternals.lock(division)) {
      if (!local.isAlive()) {
        return;
      }
      if (cannotLeadOrCampaign()) {
        call(division, RatisNames.CHANGE_TO_FOLLOWER, local.term(), false, "lack of threads");
      }
      Thread follower = unstartedFollower();
      if (follower != null && !follower.equals(deferred)) {
        // A follower thread changes nothing once it is replaced, so nobody need wait for its end.
        ((CompletableFuture<?>) field(follower, RatisNames.FOLLOWER_STOPPED)).complete(null);
        call(field(division, RatisNames.SERVER_STATE), RatisNames.PERSIST_METADATA);
        deferred = follower;
        LOG.warn(
            "{} cannot start a thread, and cannot be elected until it can; check the process's thread limit",
            division.getId());
      }
    }
  }

  private @Nullable Thread unstartedFollower() {
    Roles known = roles;
    // A starting server creates its first follower without the monitor.
    if (known == null
        || local.division().getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
      return null;
    }
    return known.follower().get() instanceof Thread thread && isNew(thread) ? thread : null;
  }

  private boolean cannotLeadOrCampaign() {
    Roles known = roles;
    if (known == null) {
      return false;
    }
    Object election = known.election().get();
    if (election != null) {
      Thread thread = (Thread) field(election, RatisNames.ELECTION_THREAD);
      return isNew(thread) || thread.equals(failedElection);
    }
    Object leader = known.leader().get();
    return leader != null && isNew((Thread) field(leader, RatisNames.LEADER_THREAD));
  }

  private static boolean isNew(Thread thread) {
    return thread.getState() == Thread.State.NEW;
  }

  /** Finishes a role change before a peer's request can begin the next one. */
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> ratis = next.startCall(call, headers);
    if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
        call.getMethodDescriptor().getServiceName())) {
      return ratis;
    }
    return new SimpleForwardingServerCallListener<>(ratis) {
      @Override
      public void onMessage(Q message) {
        finishRoleChange();
        super.onMessage(message);
      }
    };
  }

  private static Object field(Object owner, PrivateName field) {
    try {
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this Ratis version is not supported", e);
    }
  }

  /** Calls a method of Ratis, which may fail to start the follower thread. */
  private static void call(Object owner, PrivateName method, Object... arguments) {
    try {
      method.invoke(owner, arguments);
    } catch (InvocationTargetException e) {
      if (!Threads.isShortage(e.getTargetException())) {
        throw new IllegalStateException("cannot finish a role change", e.getTargetException());
      }
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this Ratis version is not supported", e);
    }
  }
}
