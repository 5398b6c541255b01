package io.leasehold.store.member.patches.replication;

import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.member.patches.RatisNames;
import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the cached pool on which a follower completes appends with one that loses no task. If
 * Ratis cannot start a thread there, the append counts as pending forever, and the follower never
 * campaigns.
 */
public final class AppendCompletions extends ThreadPoolExecutor {

  /** Queues the appends in flight while no thread can be started. */
  private final ThreadPoolExecutor spare;

  private AppendCompletions(ThreadPoolExecutor original, String name) {
    super(
        0,
        Integer.MAX_VALUE,
        original.getKeepAliveTime(TimeUnit.NANOSECONDS),
        TimeUnit.NANOSECONDS,
        new SynchronousQueue<>(),
        original.getThreadFactory());
    spare = Pools.single(Threads.daemons(name));
    var _ = spare.prestartCoreThread();
  }

  /**
   * Replaces the pool of a server that has not used it yet. A server that fails to start does not
   * shut the result down.
   *
   * @return null if this version of Ratis has no such pool
   */
  public static @Nullable ExecutorService install(RaftServer.Division division) {
    try {
      Field pool = RatisNames.SERVER_EXECUTOR.asField();
      ThreadPoolExecutor original = (ThreadPoolExecutor) pool.get(division);
      ExecutorService replacement =
          new AppendCompletions(original, division.getId() + "-server-spare");
      pool.set(division, replacement);
      original.shutdown();
      return replacement;
    } catch (ReflectiveOperationException _) {
      return null; // RatisNames has warned.
    }
  }

  @Override
  public void execute(Runnable task) {
    try {
      super.execute(task);
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
      spare.execute(task);
    }
  }

  @Override
  protected void terminated() {
    spare.shutdown();
  }
}
