package io.leasehold.store.member.patches;

import io.leasehold.internal.concurrent.Threads;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.RaftServerMetricsImpl;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedSupplier;

/** Starts a Raft server so that neither a failed start nor a stuck close keeps the JVM alive. */
public final class ServerStart {

  private ServerStart() {}

  /**
   * Runs a step on a daemon thread and waits for it. Ratis' threads inherit that status, which
   * matters because a server that has lost a thread may never finish closing.
   */
  public static <T> T asDaemon(String nodeId, CheckedSupplier<T, IOException> step)
      throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    Threads.daemon(
            "leasehold-" + nodeId + "-start",
            () -> {
              try {
                result.complete(step.get());
              } catch (Throwable e) {
                result.completeExceptionally(e);
              }
            })
        .start();
    try {
      return result.join();
    } catch (CompletionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      Throwables.throwIfInstanceOf(cause, IOException.class);
      Throwables.throwIfUnchecked(cause);
      throw e;
    }
  }

  /**
   * Builds a server, whose group is created only after this method has returned it.
   *
   * <p>Ratis creates the group on another thread. If that fails before {@code build()} ends, {@code
   * build()} throws, and nobody can close the server or its threads.
   */
  public static RaftServer build(
      String nodeId, RaftServer.Builder builder, StateMachine.Registry stateMachines)
      throws IOException {
    CompletableFuture<Boolean> built = new CompletableFuture<>();
    builder.setStateMachineRegistry(group -> {
      built.join();
      return stateMachines.apply(group);
    });
    try {
      return asDaemon(nodeId, builder::build);
    } finally {
      built.complete(true);
    }
  }

  /** Starts a server, which the caller must close even if this fails. */
  public static void start(RaftServer server) throws IOException {
    try {
      server.start();
    } catch (IOException | RuntimeException | Error e) {
      try {
        makeCloseable(server);
      } catch (IOException | ReflectiveOperationException | RuntimeException | Error alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e;
    }
  }

  /** Ratis skips closing a component in state NEW, although it already owns threads. */
  private static void makeCloseable(RaftServer server)
      throws IOException, ReflectiveOperationException {
    if (server.getLifeCycleState() == LifeCycle.State.NEW) {
      ((LifeCycle) RatisNames.LIFE_CYCLE.get(server)).transition(LifeCycle.State.STARTING);
    }
    server.getServerRpc().start();
  }

  /** Releases the parts of a closed server that Ratis forgets when their construction failed. */
  public static void releaseRemains(RaftGroupMemberId member) {
    RatisThreads.of(member).stream()
        .filter(thread -> thread.getName().contains(RatisThreads.CACHE_EVICTION))
        .forEach(Thread::interrupt);
    RaftServerMetricsImpl.removeRaftServerMetrics(member);
  }
}
