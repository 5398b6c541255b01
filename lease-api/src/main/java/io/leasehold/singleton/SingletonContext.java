package io.leasehold.singleton;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.Checkpoint;
import io.leasehold.internal.text.NoCheckpoints;
import java.time.Duration;
import java.time.Instant;

/**
 * The context of one task run, tied to one grant of the lease. It stays invalid after that grant
 * ends, even if the lease is acquired again. Thread-safe.
 */
public interface SingletonContext {

  /**
   * Returns the token to {@linkplain io.leasehold.fencing store in a resource before reading it},
   * and to send with each write. It is greater than that of every earlier run, except that the
   * ticks of a periodic task share a token until the lease changes hands.
   */
  long fencingToken();

  /**
   * Returns the scheduled time of this run of a {@linkplain Singleton.Builder#every(Duration)
   * periodic} task, even if it started late. All {@linkplain Singleton.Builder#atLeastOnce
   * attempts} of a tick have the same time.
   *
   * @throws IllegalStateException if the task is not periodic
   */
  default Instant tickTime() {
    throw new IllegalStateException(
        "This task has no ticks; set a period with Singleton.Builder.every, or use daily or calendar");
  }

  /**
   * Returns this run's access to the checkpoint of its lease, from which the next run continues.
   * Saves succeed while the lease {@linkplain #isHeld() is held}. A read fails with an {@link
   * IllegalStateException} if a job of this name has left its record there.
   *
   * <p>A tick gets its job's <em>position</em> instead, which later attempts and ticks read. It is
   * the checkpoint of {@code NAME/position}, whose lease the attempt holds from its first call
   * until the task ends. That call can wait up to two TTLs for the lease of a crashed predecessor.
   * Calls fail once the task has ended.
   *
   * @throws UnsupportedOperationException if the store has no checkpoints, which is the default
   */
  default Checkpoint checkpoint() {
    throw NoCheckpoints.in(this, "SingletonContext.checkpoint");
  }

  /**
   * Returns whether the task is not cancelled and its lease is {@linkplain
   * io.leasehold.Lease#checkAlive() still valid}. Call it before each step that needs exclusive
   * access; it is local and cheap. Once false, it stays false.
   */
  boolean checkAlive();

  /**
   * Returns whether this run's lease is still valid, even if the task is cancelled. During a
   * graceful stop it stays true until the task ends, so the task can save a last checkpoint.
   */
  boolean isHeld();

  /**
   * Returns the time until the local deadline, which grows with each renewal; zero once {@link
   * #checkAlive()} is false.
   */
  Duration remaining();

  /** Returns whether the task must stop, because its lease is lost or is about to be released. */
  boolean isCancelled();

  /**
   * Pauses the calling thread in real time, and returns early when the task {@linkplain
   * #isCancelled() is cancelled}. Unlike {@link Thread#sleep(Duration)}, it does not delay a stop.
   * Call {@link #checkAlive()} afterwards. A later pause lasts at most 100 ms, so that a loop which
   * ignores the cancellation does not spin.
   *
   * <p>The default implementation, which serves fakes and wrappers, polls {@link #isCancelled()}.
   *
   * @param duration zero or negative for no pause
   * @throws InterruptedException if the thread is interrupted, as it is by a lost lease, a timeout
   *     and the end of the grace. So clean up in a {@code finally} block
   */
  default void sleep(Duration duration) throws InterruptedException {
    long start = System.nanoTime();
    long total = Math.max(0, NANOSECONDS.convert(duration));
    if (isCancelled()) {
      NANOSECONDS.sleep(Math.min(total, MILLISECONDS.toNanos(100)));
    }
    for (long left = total;
        left > 0 && !isCancelled();
        left = total - (System.nanoTime() - start)) {
      NANOSECONDS.sleep(Math.min(left, MILLISECONDS.toNanos(10)));
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /**
   * Registers an action to run on cancellation, such as ending an idle wait. It runs immediately if
   * the task is already cancelled. The action runs at most once, on any thread, and must not block.
   * Its exceptions are logged.
   *
   * <p>Do not use it to abort a call that writes or takes work, as by closing its socket. The call
   * can still take effect, and the successor then repeats or misses that work. Give such a call a
   * timeout instead.
   */
  void onCancel(Runnable action);
}
