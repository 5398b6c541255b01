package io.leasehold.partition;

import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.SingletonListener;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The singletons with which one worker competes for its partitions. A partition has at most one,
 * because a second would share its grant. Changed on the worker's event queue; the queries are
 * thread-safe.
 */
final class Slots {

  /** Lets the successor queue while the task still runs, which shortens the time without one. */
  private static final Duration STOP_DELAY = Duration.ofMillis(250);

  /** Notified on the event queue when a task starts, is cancelled or ends, or a slot is removed. */
  interface Changes {
    void changed(int partition, boolean started);
  }

  private final BiFunction<Integer, SingletonListener, Singleton> starter;
  private final WorkerLog log;
  private final Executor events;
  private final Timer timer;
  private final Changes changes;
  private final Map<Integer, Slot> slots = new ConcurrentSkipListMap<>();
  private final LongAdder starts = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /**
   * @param starter starts a partition's singleton
   */
  Slots(
      BiFunction<Integer, SingletonListener, Singleton> starter,
      WorkerLog log,
      Timer timer,
      Executor events,
      Changes changes) {
    this.starter = starter;
    this.log = log;
    this.events = events;
    this.timer = timer;
    this.changes = changes;
  }

  /**
   * Gives up the other partitions: leaves their queues now, and stops their tasks after a delay.
   *
   * @param wanted asked again after the delay
   */
  void retain(IntPredicate wanted) {
    for (Slot slot : slots.values()) {
      if (!wanted.test(slot.partition)) {
        slot.giveUp(wanted);
      }
    }
  }

  /** Stops all tasks and releases their partitions, and leaves all queues. */
  void closeAll() {
    slots.values().forEach(Slot::close);
  }

  /**
   * Competes for the partitions that have no slot. Queueing behind a holder is not paced, so that a
   * task that never stops delays no other partition.
   *
   * @param acquiresMax the most free partitions to request at a time
   */
  void add(int[] partitions, IntPredicate isFree, int acquiresMax) {
    int acquiring = select(slot -> !slot.hasStarted && isFree.test(slot.partition)).size();
    for (int partition : partitions) {
      if (!slots.containsKey(partition) && (!isFree.test(partition) || acquiring++ < acquiresMax)) {
        Slot slot = new Slot(partition);
        slot.singleton = starter.apply(partition, slot);
        slots.put(partition, slot);
      }
    }
  }

  boolean isEmpty() {
    return slots.isEmpty();
  }

  /** Returns the partitions whose lease is held for a task, even a cancelled one. */
  List<Integer> held() {
    return withTask(SingletonContext::isHeld);
  }

  List<Integer> running() {
    return withTask(SingletonContext::checkAlive);
  }

  int stopping() {
    return withTask(SingletonContext::isCancelled).size();
  }

  long starts() {
    return starts.sum();
  }

  long failures() {
    return failures.sum();
  }

  private List<Integer> withTask(Predicate<SingletonContext> condition) {
    return select(
        slot -> {
          SingletonContext run = slot.run;
          return run != null && condition.test(run);
        });
  }

  private List<Integer> select(Predicate<Slot> condition) {
    return slots.values().stream().filter(condition).map(slot -> slot.partition).toList();
  }

  private final class Slot implements SingletonListener {
    private final int partition;
    private volatile @Nullable SingletonContext run;
    private volatile boolean hasStarted;

    /** Null once closing has begun. */
    private @Nullable Singleton singleton;

    /** The last run whose start the event queue has processed. */
    private @Nullable SingletonContext reported;

    private boolean stopScheduled;

    Slot(int partition) {
      this.partition = partition;
    }

    /** Stops an unreported task immediately, since the plan may not have counted it in the cap. */
    void giveUp(IntPredicate wanted) {
      SingletonContext current = run;
      if (current == null || !current.equals(reported) || !current.checkAlive()) {
        close();
      } else if (!stopScheduled) {
        stopScheduled = true;
        var unused = timer.schedule(STOP_DELAY, () -> events.execute(() -> closeUnless(wanted)));
      }
    }

    private void closeUnless(IntPredicate wanted) {
      stopScheduled = false;
      if (!wanted.test(partition)) {
        close();
      }
    }

    void close() {
      if (singleton != null) {
        CompletionStage<Void> closed = singleton.shutdown();
        singleton = null;
        var unused = closed.thenRun(() -> events.execute(this::remove));
      }
    }

    private void remove() {
      slots.remove(partition);
      changes.changed(partition, false);
    }

    @Override
    public void started(SingletonContext context) {
      run = context;
      hasStarted = true;
      starts.increment();
      events.execute(
          () -> {
            reported = context;
            changes.changed(partition, true);
          });
    }

    @Override
    public void cancelled(String why) {
      events.execute(() -> changes.changed(partition, false));
    }

    @Override
    public void ended(boolean cancelled, @Nullable Throwable cause) {
      run = null;
      if (!cancelled) {
        failures.add(cause == null ? 0 : 1);
        log.taskEnded(partition, cause);
      }
      events.execute(() -> changes.changed(partition, false));
    }

    @Override
    public void acquireFailed(Throwable cause) {
      log.acquireFailed(cause);
    }

    @Override
    public void releaseFailed(Throwable cause) {
      log.releaseFailed(cause);
    }
  }
}
