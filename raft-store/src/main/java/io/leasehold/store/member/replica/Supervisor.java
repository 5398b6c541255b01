package io.leasehold.store.member.replica;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.member.storage.StartFailures;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stops a replica that has lost an essential thread or suffered an {@link Error}. Thread-safe.
 *
 * <p>The usual cause is an exhausted heap, when nothing can be logged or closed. So {@link #abort}
 * only stores the cause, and a dedicated thread stops the replica once memory is available again.
 * That thread uses no executor or {@code java.util.concurrent} lock, since those allocate to wait.
 * It inherits the daemon status of the thread that starts the node, and so keeps the JVM running.
 */
final class Supervisor implements AutoCloseable {

  private static final long PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  /** The free heap needed before stopping, so that holders are reliably notified. */
  private static final int HEADROOM_BYTES = 2 << 20;

  private final Thread thread;
  private final Runnable check;
  private final BiConsumer<String, Throwable> stop;
  private volatile @Nullable Throwable cause;
  private volatile boolean closed;

  /**
   * @param check runs periodically; anything it throws aborts the replica
   * @param stop receives the reason and the cause; retried until it returns normally
   */
  Supervisor(String nodeId, Runnable check, BiConsumer<String, Throwable> stop) {
    this.check = check;
    this.stop = stop;
    thread = Threads.named("leasehold-" + nodeId + "-supervisor", this::run);
  }

  void start() {
    thread.start();
  }

  /** Records a fatal failure unless one is already known. Does not allocate. */
  synchronized void abort(Throwable failure) {
    if (cause == null) {
      cause = failure;
    }
  }

  /** Returns why the node needs a restart; empty unless it was aborted. */
  Optional<String> failure() {
    return Optional.ofNullable(cause).map(Supervisor::describe);
  }

  Optional<Throwable> cause() {
    return Optional.ofNullable(cause);
  }

  /**
   * Every client receives this text. Application code, such as a meter filter, can abort the node
   * only with an {@link Error}, so only the messages of the JVM's errors are quoted.
   */
  private static String describe(Throwable failure) {
    if (Threads.isShortage(failure)) {
      return "a thread could not be started ("
          + failure
          + "); raise the thread limit and restart the process";
    }
    if (failure instanceof LinkageError) {
      return "an essential thread failed ("
          + failure
          + "): "
          + StartFailures.CHECK_DEPENDENCIES
          + ", and restart the process";
    }
    if (failure instanceof Error && !(failure instanceof VirtualMachineError)) {
      return "an essential thread failed ("
          + failure.getClass().getName()
          + "); fix the cause in this member's log, and restart the process";
    }
    return failure instanceof OutOfMemoryError
        ? "the JVM ran out of memory (" + failure + "); fix the shortage and restart the process"
        : "an essential thread failed (" + failure + "); restart the process";
  }

  private void run() {
    while (!closed) {
      try {
        var _ = Thread.interrupted(); // only close() ends this thread
        LockSupport.parkNanos(PERIOD_NANOS);
        if (!closed) {
          supervise();
        }
      } catch (Throwable e) {
        abort(e);
      }
    }
  }

  @SuppressWarnings("ReachabilityFenceUsage") // only keeps the allocation from being optimized away
  private void supervise() {
    Throwable failure = cause;
    if (failure == null) {
      check.run();
    } else {
      Reference.reachabilityFence(new byte[HEADROOM_BYTES]);
      stop.accept(describe(failure), failure);
      closed = true;
    }
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
  }
}
