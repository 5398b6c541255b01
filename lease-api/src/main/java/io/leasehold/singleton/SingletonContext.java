package io.leasehold.singleton;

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
