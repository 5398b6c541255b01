package io.leasehold.store;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.ratis.LocalServer;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.server.RaftServer;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** The locks under which a member may wait for its disk or its console. */
public enum StoreLock {
  LOG_READ,
  LOG_WRITE,
  /** The lock of Ratis' segment list, which it takes under the log's write lock. */
  LOG_SEGMENTS,
  /** The lock of the log worker's queue, which Ratis can fail to release on a full heap. */
  LOG_QUEUE,
  SERVER_MONITOR,
  /** Stops Ratis' log worker at its next sync, like a stalled disk. */
  LOG_SYNC,
  VOTE_FILE,
  SNAPSHOT_FILES,
  TABLE;

  /** Holds this lock on another thread until the result is closed. */
  public Subscription hold(StoreNode node) {
    CompletableFuture<Void> held = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    Runnable stay =
        () -> {
          held.complete(null);
          released.join();
        };
    Threads.daemon("holder of " + this, holding(node, stay)).start();
    held.orTimeout(1, TimeUnit.MINUTES).join();
    return () -> released.complete(null);
  }

  private Runnable holding(StoreNode node, Runnable stay) {
    Object parts = field(node.replica(), "parts");
    return switch (this) {
      case LOG_READ -> locked(logLock(node).readLock(), stay);
      case LOG_WRITE -> locked(logLock(node).writeLock(), stay);
      case LOG_SEGMENTS -> {
        Object segments =
            field(server(node).getRaftLog(), "cache", "closedSegments", "lock", "lock");
        yield LOG_WRITE.holding(node, locked(((ReadWriteLock) segments).writeLock(), stay));
      }
      case LOG_QUEUE -> locked((Lock) field(logQueue(node), "lock"), stay);
      case SERVER_MONITOR -> synchronizedOn(server(node), stay);
      case LOG_SYNC -> synchronizedOn(field(parts, "directory", "flushed"), stay);
      case VOTE_FILE -> synchronizedOn(field(parts, "directory", "vote"), stay);
      case SNAPSHOT_FILES -> synchronizedOn(field(parts, "stateMachine", "snapshots"), stay);
      case TABLE -> synchronizedOn(field(parts, "stateMachine", "table", "lock"), stay);
    };
  }

  public static RaftServer.Division server(StoreNode node) {
    return ((LocalServer) field(node.replica(), "parts", "local")).division();
  }

  /** Whether Ratis waits for room in its log worker's queue, under the log's lock. */
  public static boolean waitsForLogQueue(StoreNode node) {
    Object queue = logQueue(node);
    ReentrantLock lock = (ReentrantLock) field(queue, "lock");
    lock.lock();
    try {
      return lock.hasWaiters((Condition) field(queue, "notFull"));
    } finally {
      lock.unlock();
    }
  }

  private static Object logQueue(StoreNode node) {
    return field(server(node).getRaftLog(), "fileLogWorker", "queue");
  }

  private static ReadWriteLock logLock(StoreNode node) {
    return (ReadWriteLock) field(server(node).getRaftLog(), "lock");
  }

  private static Runnable locked(Lock lock, Runnable task) {
    return () -> {
      lock.lock();
      try {
        task.run();
      } finally {
        lock.unlock();
      }
    };
  }

  private static Runnable synchronizedOn(Object monitor, Runnable task) {
    return () -> {
      synchronized (monitor) {
        task.run();
      }
    };
  }

  static Object field(Object root, String... path) {
    Object value = root;
    for (String name : path) {
      Field field =
          ReflectionSupport.findFields(
                  value.getClass(),
                  each -> each.getName().equals(name),
                  HierarchyTraversalMode.BOTTOM_UP)
              .getFirst();
      value =
          ReflectionSupport.tryToReadFieldValue(field, value)
              .getOrThrow(IllegalStateException::new);
    }
    return value;
  }
}
