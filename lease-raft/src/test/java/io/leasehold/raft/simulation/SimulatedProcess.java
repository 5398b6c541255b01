package io.leasehold.raft.simulation;

import io.leasehold.raft.internal.runtime.Backstop;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One run of a node's process, with a monotonic clock, a timer, and threads that can be paused and
 * resumed. All of its work goes through {@link #run}. Confined to the simulation's thread.
 */
public final class SimulatedProcess implements Ticker, Timer, Executor {

  private final World world;
  private final String node;
  private final long jitterNanosMax;
  private final Deque<Runnable> backlog = new ArrayDeque<>();
  private double rate;
  private long readingNanos;
  private long readAtNanos;
  private long suspendedNanos;
  private long suspendedAtNanos;
  private Clock clock = Clock.BOOT_TIME;
  private Runnable onWaking = () -> {};
  private @Nullable Moment awaited;
  private Runnable atMoment = () -> {};
  private boolean suspended;
  private boolean paused;
  private boolean dead;
  private long timerBlockedUntilNanos;
  private long resumedNanos;

  /**
   * Creates a running process.
   *
   * @param offsetNanos the initial reading of its clock
   * @param rate the rate of its clock relative to global time
   * @param jitterNanosMax the longest scheduling delay of its threads
   */
  public SimulatedProcess(
      World world, String node, long offsetNanos, double rate, long jitterNanosMax) {
    this.world = world;
    this.node = node;
    this.rate = rate;
    this.jitterNanosMax = jitterNanosMax;
    this.readingNanos = offsetNanos;
    this.readAtNanos = world.nanos();
  }

  /** The system clock that the process uses. */
  enum Clock {
    /** Keeps running during a suspend. */
    BOOT_TIME,
    /** Stops during a suspend. */
    MONOTONIC
  }

  /** A point in the processing of a request to the store. */
  enum Moment {
    /** The request has been passed to the transport. */
    HANDED_OVER,
    /** The request has left the process. */
    SENT,
    /** The response has arrived but has not been processed. */
    ANSWERED
  }

  /** Runs an action the next time that a request reaches the given point. */
  void atNext(Moment moment, Runnable action) {
    awaited = moment;
    atMoment = action;
  }

  /** Signals that a request has reached the given point. */
  void reached(Moment moment) {
    if (moment == awaited && isRunning()) {
      awaited = null;
      atMoment.run();
    }
  }

  void useClock(Clock other) {
    clock = other;
  }

  /** Sets the action that runs first when the process resumes from a suspend. */
  void onWaking(Runnable action) {
    onWaking = action;
  }

  /** Returns the node's name. */
  public String node() {
    return node;
  }

  @Override
  public long nanos() {
    return clock == Clock.BOOT_TIME ? bootNanos() : monotonicNanos();
  }

  private long bootNanos() {
    return readingNanos + (long) ((world.nanos() - readAtNanos) * rate);
  }

  /** Reads the clock that stops during a suspend. */
  long monotonicNanos() {
    return (suspended ? suspendedAtNanos : bootNanos()) - suspendedNanos;
  }

  /** Changes the clock's rate without changing its current reading. */
  public void setRate(double newRate) {
    readingNanos = bootNanos();
    readAtNanos = world.nanos();
    rate = newRate;
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    Alarm alarm = new Alarm(nanos() + Math.max(0, delay.toNanos()), task);
    alarm.set();
    return alarm;
  }

  /** Returns a client's runtime with a deadline thread, and a timer that can be blocked. */
  ClientRuntime newRuntime() {
    return new ClientRuntime(
        this,
        (delay, task) -> schedule(delay, () -> runOnClientTimer(task)),
        new ClientRuntime.Pools(this, this, this, new Backstop(this, this)),
        this,
        this::abort);
  }

  void abort(Throwable error) {
    world.fail(new Violation(Violation.Rule.NO_ERROR, this + " aborted", error));
  }

  private void runOnClientTimer(Runnable task) {
    long blockedNanos = timerBlockedUntilNanos - world.nanos();
    if (blockedNanos > 0) {
      world.after(blockedNanos, () -> run(task));
    } else {
      task.run();
    }
  }

  /** Delays the client's renewals, timeouts and deadline checks. Its other threads continue. */
  void blockClientTimer(long nanos) {
    timerBlockedUntilNanos = world.nanos() + nanos;
  }

  /** Returns the global time since the last pause; zero during one. */
  long runningNanos() {
    return isRunning() ? world.nanos() - resumedNanos : 0;
  }

  /** Runs a callback, as another thread of the process would. */
  @Override
  public void execute(Runnable callback) {
    world.after(jitter(), () -> run(callback));
  }

  private long jitter() {
    return world.between(0, jitterNanosMax);
  }

  /** Runs work immediately, defers it if the process is paused, or drops it if it is dead. */
  public void run(Runnable work) {
    if (dead) {
      return;
    }
    if (paused) {
      backlog.add(work);
    } else {
      work.run();
    }
  }

  public boolean isRunning() {
    return !dead && !paused;
  }

  boolean isSuspended() {
    return suspended;
  }

  public boolean isDead() {
    return dead;
  }

  /** Pauses the threads. The clocks keep running. */
  public void pause() {
    paused = true;
  }

  /** Pauses the threads and the monotonic clock, like a suspend of the machine. */
  public void suspend() {
    if (!suspended) {
      suspended = true;
      suspendedAtNanos = bootNanos();
    }
    pause();
  }

  /** Resumes the threads and schedules the deferred work. */
  public void resume() {
    boolean wakes = suspended;
    if (suspended) {
      suspendedNanos += bootNanos() - suspendedAtNanos;
      suspended = false;
    }
    if (paused) {
      paused = false;
      resumedNanos = world.nanos();
      int missed = backlog.size();
      for (int i = 0; i < missed; i++) {
        Runnable work = backlog.remove();
        world.after(jitter(), () -> run(work));
      }
    }
    if (wakes) {
      run(onWaking);
    }
  }

  /** Terminates the process and drops its pending work. */
  public void kill() {
    dead = true;
    backlog.clear();
  }

  @Override
  public String toString() {
    return node + (dead ? " (dead)" : paused ? " (paused)" : "");
  }

  /** A task that is scheduled on this process's clock. */
  private final class Alarm implements Cancellable {
    final long dueNanos;
    final Runnable task;
    Cancellable next = () -> {};
    boolean done;

    Alarm(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
    }

    void set() {
      long localNanos = Math.max(0, dueNanos - nanos());
      long realNanos = (long) Math.ceil(localNanos / rate);
      next = world.after(realNanos + jitter(), () -> run(this::fire));
    }

    void fire() {
      if (done) {
        return;
      }
      if (nanos() - dueNanos < 0) {
        set(); // reschedule, because the clock has slowed since the alarm was set
        return;
      }
      done = true;
      task.run();
    }

    @Override
    public void cancel() {
      done = true;
      next.cancel();
    }
  }
}
