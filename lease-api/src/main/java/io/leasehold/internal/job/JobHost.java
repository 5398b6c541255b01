package io.leasehold.internal.job;

import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.TimerUse;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that the jobs of one provider share, so that an idle job has no thread and no periodic
 * task: the limits of ticks and lookups, the spare threads, the periodic check, and the logged
 * stack traces. Thread-safe.
 */
public final class JobHost {

  private static final int SPARE_THREADS_MAX = 1_024;
  private static final int LOOKUPS_MAX = 16;

  public final TickSlots slots;
  public final SpareThreads spares;

  /** For the reads that delay no tick, and would otherwise crowd out acquires and saves. */
  public final CallLimit lookups = new CallLimit(LOOKUPS_MAX);

  public final SharedTraces traces = new SharedTraces();

  private final Map<Key, Checks> checks = new HashMap<>();

  /** Jobs with the default timer have null. */
  private record Key(@Nullable Timer timer, Duration interval) {}

  private JobHost(int ticksMax) {
    slots = new TickSlots(ticksMax);
    // These come on top of the running ticks, and the process may have a limit of threads.
    spares = new SpareThreads(Math.min(ticksMax, SPARE_THREADS_MAX));
  }

  public static JobHost of(RunningWork work) {
    return work.shared(JobHost.class, () -> new JobHost(work.ticksMax()));
  }

  /** Calls a job's check at an interval, until the result is cancelled. */
  public synchronized Timer.Cancellable add(
      Runnable job, @Nullable Timer timer, Duration interval, Supplier<TimerUse> timers) {
    Key key = new Key(timer, interval);
    Checks group = checks.computeIfAbsent(key, _ -> new Checks(key, timers.get()));
    group.jobs.add(job);
    return () -> remove(group, job);
  }

  private synchronized void remove(Checks group, Runnable job) {
    if (group.jobs.remove(job) && group.jobs.isEmpty()) {
      checks.remove(group.key);
      group.periodic.cancel();
      group.timer.close().run();
    }
  }

  private final class Checks {
    final Set<Runnable> jobs = new LinkedHashSet<>();
    final Key key;
    final TimerUse timer;
    final Periodic periodic;

    Checks(Key key, TimerUse timer) {
      this.key = key;
      this.timer = timer;
      this.periodic = new Periodic(timer.timer(), key.interval(), this::run).start();
    }

    private void run() {
      List<Runnable> all;
      synchronized (JobHost.this) {
        all = List.copyOf(jobs);
      }
      all.forEach(Runnable::run);
    }
  }
}
