package io.leasehold.raft.simulation;

import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The discrete-event scheduler, with the global time and the only source of randomness. Simulated
 * processes have their own clocks and may use global time only for scheduling. Confined to one
 * thread.
 */
public final class World implements Ticker {

  private static final int TRACE_LINES_MAX = 20_000;

  /** Detects livelock: a run that makes progress needs far fewer steps. */
  private static final long STEPS_MAX = 1_000_000;

  private final PriorityQueue<Step> future = new PriorityQueue<>();
  private final SplittableRandom random;
  private final List<Runnable> afterEachStep = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private final Map<Occurrence, Long> occurrences = new EnumMap<>(Occurrence.class);
  private final long stepsMax;
  private boolean tracing;
  private long nowNanos;
  private long scheduled;
  private long steps;
  private long fingerprint;
  private @Nullable Violation found;

  /** Creates a scheduler whose seed determines every random choice. */
  public World(long seed) {
    this(seed, STEPS_MAX);
  }

  World(long seed, long stepsMax) {
    this.random = new SplittableRandom(seed);
    this.stepsMax = stepsMax;
  }

  /** Returns the global time. */
  @Override
  public long nanos() {
    return nowNanos;
  }

  public SplittableRandom random() {
    return random;
  }

  /** Returns true with the given probability. */
  public boolean chance(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  /** Returns a random time in a range. The upper bound is exclusive. */
  public long between(long fromNanos, long toNanos) {
    return fromNanos >= toNanos ? fromNanos : random.nextLong(fromNanos, toNanos);
  }

  /** Returns a random element. */
  <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Schedules work after a delay. */
  public Timer.Cancellable after(long delayNanos, Runnable work) {
    Step step = new Step(nowNanos + Math.max(0, delayNanos), scheduled++, work);
    future.add(step);
    return step;
  }

  /** Registers a check that runs after every step. */
  public void afterEachStep(Runnable check) {
    afterEachStep.add(check);
  }

  /** Runs the next step, or returns false if none is due by the given time. */
  private boolean stepUntil(long endNanos) {
    Step next = future.peek();
    if (next == null || next.atNanos - endNanos > 0) {
      return false;
    }
    future.remove();
    if (next.cancelled) {
      return true;
    }
    nowNanos = Math.max(nowNanos, next.atNanos);
    steps++;
    if (steps > stepsMax) {
      throw new Violation(Violation.Rule.LIVENESS, "the run exceeded its step limit");
    }
    mark(next.number ^ nowNanos);
    next.work.run();
    afterEachStep.forEach(Runnable::run);
    if (found != null) {
      throw found;
    }
    return true;
  }

  /** Advances time and runs the steps that become due. May be called from within a step. */
  public void advance(Duration duration) {
    long endNanos = nowNanos + duration.toNanos();
    boolean stepped = true;
    while (stepped) {
      stepped = stepUntil(endNanos);
    }
    nowNanos = Math.max(nowNanos, endNanos);
  }

  /** Advances time until a check passes, or throws its last violation after 30 s. */
  void eventually(Runnable check) {
    long endNanos = nowNanos + Duration.ofSeconds(30).toNanos();
    while (true) {
      try {
        check.run();
        return;
      } catch (Violation violation) {
        if (nowNanos >= endNanos) {
          throw violation;
        }
      }
      advance(Duration.ofMillis(250));
    }
  }

  /** Fails the run after this step. For callers whose exceptions would be swallowed. */
  void fail(Violation violation) {
    if (found == null) {
      found = violation;
    }
  }

  /** Counts a coverage event. */
  void count(Occurrence occurrence) {
    occurrences.merge(occurrence, 1L, Long::sum);
  }

  /** Returns the count of each coverage event that has occurred. */
  Map<Occurrence, Long> occurrences() {
    return occurrences;
  }

  /** Returns the number of executed steps. */
  public long steps() {
    return steps;
  }

  /** Mixes a number into the fingerprint. */
  public void mark(long value) {
    fingerprint = (fingerprint ^ value) * 0x9E3779B97F4A7C15L;
    fingerprint ^= fingerprint >>> 32;
  }

  /** Returns a hash of the run's history, for checking determinism. */
  public long fingerprint() {
    return fingerprint;
  }

  /** Starts recording the messages passed to {@link #log}. */
  public void startTracing() {
    tracing = true;
  }

  /** Adds a line to the trace if tracing is on, to help diagnose violations. */
  public void log(Supplier<String> message) {
    if (tracing) {
      if (trace.size() >= TRACE_LINES_MAX) {
        trace.subList(0, TRACE_LINES_MAX / 2).clear();
      }
      trace.add("%12.6f %s".formatted(nowNanos / 1e9, message.get()));
    }
  }

  /** Returns the trace. The oldest lines of a long trace are dropped. */
  public List<String> trace() {
    return List.copyOf(trace);
  }

  private static final class Step implements Comparable<Step>, Timer.Cancellable {
    final long atNanos;
    final long number;
    final Runnable work;
    boolean cancelled;

    Step(long atNanos, long number, Runnable work) {
      this.atNanos = atNanos;
      this.number = number;
      this.work = work;
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    @Override
    public int compareTo(Step other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(number);
    }
  }
}
