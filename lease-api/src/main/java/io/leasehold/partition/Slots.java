package io.leasehold.partition;

import io.leasehold.internal.concurrent.RunningTask;
import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The singletons with which one worker competes for its partitions. A <i>slot</i> holds one
 * partition's singleton. A partition has at most one, because a second would share its grant.
 * Changed on the worker's event queue; the queries are thread-safe.
 */
final class Slots {

  /** Notified on the event queue when a task starts, is cancelled or ends, or a slot is removed. */
  interface Changes {
    void changed(int partition, boolean started);

    /** Reports a task that ended without being cancelled, and the length of its run in ticks. */
    default void ended(int partition, boolean failed, long lasted) {}
  }

  private final BiFunction<Integer, SingletonListener, Singleton> starter;
  private final WorkerLog log;
  private final Executor events;
  private final WorkerClock clock;
  private final Changes changes;
  private final Map<Integer, Slot> slots = new ConcurrentSkipListMap<>();
  private final LongAdder starts = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /**
   * @param starter builds a partition's singleton
   */
  Slots(
      BiFunction<Integer, SingletonListener, Singleton> starter,
      WorkerLog log,
      WorkerClock clock,
      Executor events,
      Changes changes) {
    this.starter = starter;
    this.log = log;
    this.events = events;
    this.clock = clock;
    this.changes = changes;
  }

  /**
   * Gives up the partitions that are not wanted, unless their task is running.
   *
   * @return the unwanted partitions whose task keeps running, in ascending order
   */
  List<Integer> retain(IntPredicate wanted) {
    List<Integer> surplus = new ArrayList<>();
    for (Slot slot : slots.values()) {
      if (!wanted.test(slot.partition)) {
        if (slot.isRunning()) {
          surplus.add(slot.partition);
        } else {
          // This also stops a task whose start event is still queued, since the plan may not have
          // counted that task towards the cap.
          slot.close();
        }
      }
    }
    return surplus;
  }

  /** Stops a partition's task and releases it, or leaves its queue. */
  void close(int partition) {
    Slot slot = slots.get(partition);
    if (slot != null) {
      slot.close();
    }
  }

  /** Updates each slot from its singleton's state, in case an event was dropped. */
  void reconcile() {
    slots.values().forEach(Slot::reconcile);
  }

  /** Returns for how many ticks a partition's task has been running, or -1 if it is not. */
  long runningFor(int partition) {
    Slot slot = slots.get(partition);
    return slot != null && slot.isRunning() ? clock.since(slot.startedAt) : -1;
  }

  IntStream partitions() {
    return slots.keySet().stream().mapToInt(Integer::intValue);
  }

  Stream<Singleton> singletons() {
    return slots.values().stream().flatMap(slot -> Stream.ofNullable(slot.singleton));
  }

  boolean has(int partition) {
    return slots.containsKey(partition);
  }

  boolean hasStarted(int partition) {
    Slot slot = slots.get(partition);
    return slot != null && slot.hasStarted;
  }

  /** Returns the token of a partition's task, unless it is cancelled or has ended. */
  OptionalLong token(int partition) {
    Slot slot = slots.get(partition);
    RunningTask run = slot == null ? null : slot.run;
    return run != null && run.checkAlive()
        ? OptionalLong.of(run.fencingToken())
        : OptionalLong.empty();
  }

  List<Integer> stuck() {
    return select(slot -> slot.stuck);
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
   * @param cap the most partitions to run or request
   */
  void add(int[] partitions, IntPredicate isFree, int acquiresMax, int cap) {
    int acquiring = select(slot -> !slot.hasStarted && isFree.test(slot.partition)).size();
    int room = cap - select(slot -> !slot.closing).size();
    for (int partition : partitions) {
      if (room > 0 && !has(partition) && (!isFree.test(partition) || acquiring++ < acquiresMax)) {
        room--;
        Slot slot = new Slot(partition);
        // Add the slot first, so that an OutOfMemoryError cannot leave a singleton untracked.
        slots.put(partition, slot);
        slot.start(starter.apply(partition, slot));
      }
    }
  }

  boolean isEmpty() {
    return slots.isEmpty();
  }

  /** Returns the partitions whose lease is held for a task, even a cancelled one. */
  List<Integer> held() {
    return withTask(RunningTask::isHeld);
  }

  List<Integer> running() {
    return withTask(RunningTask::checkAlive);
  }

  int stopping() {
    return withTask(RunningTask::isCancelled).size();
  }

  long starts() {
    return starts.sum();
  }

  long failures() {
    return failures.sum();
  }

  private List<Integer> withTask(Predicate<RunningTask> condition) {
    return select(slot -> {
      RunningTask run = slot.run;
      return run != null && condition.test(run);
    });
  }

  private List<Integer> select(Predicate<Slot> condition) {
    return slots.values().stream().filter(condition).map(slot -> slot.partition).toList();
  }

  private final class Slot implements SingletonListener {
    private final int partition;
    private volatile @Nullable RunningTask run;
    private volatile boolean hasStarted;
    private volatile boolean stuck;

    /** The partition's singleton; null if starting it failed. */
    private volatile @Nullable Singleton singleton;

    /** The last run whose start the event queue has processed. */
    private @Nullable RunningTask reported;

    private long startedAt;
    private boolean closing;

    Slot(int partition) {
      this.partition = partition;
    }

    /** The task may close its worker immediately, and must then be known as one of its tasks. */
    void start(Singleton built) {
      singleton = built;
      try {
        built.start();
      } catch (RuntimeException | Error e) {
        singleton = null;
        throw e;
      }
    }

    boolean isRunning() {
      RunningTask current = run;
      return !closing && current != null && current.equals(reported) && current.checkAlive();
    }

    void reconcile() {
      RunningTask current = run;
      if (singleton == null || singleton.state() == Singleton.State.CLOSED) {
        remove();
      } else if (closing) {
        repeatShutdown(singleton);
      } else if (current != null && !current.equals(reported)) {
        report(current);
      }
    }

    /** Each call retains a stage until the singleton closes, which a stuck task can prevent. */
    private static void repeatShutdown(Singleton singleton) {
      Singleton.State state = singleton.state();
      if (state != Singleton.State.STOPPING && state != Singleton.State.RELEASING) {
        var _ = singleton.shutdown();
      }
    }

    void close() {
      if (singleton == null) {
        remove();
      } else if (!closing) {
        closing = true;
        var _ = singleton.shutdown().thenRun(() -> events.execute(this::remove));
      }
    }

    private void remove() {
      if (slots.remove(partition, this)) {
        changes.changed(partition, false);
      }
    }

    private void report(RunningTask context) {
      reported = context;
      startedAt = clock.now();
      changes.changed(partition, true);
    }

    @Override
    public void started(RunningTask context) {
      run = context;
      hasStarted = true;
      starts.increment();
      events.execute(() -> report(context));
    }

    @Override
    public void cancelled(String why) {
      events.execute(() -> changes.changed(partition, false));
    }

    @Override
    public void graceEnded(String why, boolean interrupted) {
      log.graceEnded(partition, why, interrupted);
    }

    @Override
    public void stuck(Duration ttl) {
      stuck = true;
      log.stuck(partition, ttl);
    }

    @Override
    public void ended(boolean cancelled, @Nullable Throwable cause) {
      run = null;
      stuck = false;
      if (!cancelled) {
        failures.add(cause == null ? 0 : 1);
        log.taskEnded(partition, cause);
        events.execute(() -> changes.ended(partition, cause != null, clock.since(startedAt)));
      } else if (cause != null) {
        log.stopFailed(partition, cause);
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
