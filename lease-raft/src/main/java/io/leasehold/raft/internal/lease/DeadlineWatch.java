package io.leasehold.raft.internal.lease;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the losses that the strand does not report in time (correctness.md, "Notification").
 * Thread-safe and lock-free.
 *
 * <p>One alarm is set for the nearest deadline, and only a completed deadline check of the strand
 * replaces it. Otherwise a scan reports all overdue grants, and sets the next alarm. The strand
 * logs, counts and releases those grants when it continues.
 */
final class DeadlineWatch {

  private static final QueuedLogger LOG = QueuedLogger.of(DeadlineWatch.class);

  /** The strand's head start is a quarter of the margin, up to this limit. */
  private static final long HEAD_START_NANOS_MAX = Duration.ofMillis(100).toNanos();

  private final ClientRuntime runtime;
  private final ClientSettings config;
  private final Consumer<Consumer<Grant>> forEachGrant;
  private final LossNotifier losses;
  private final AtomicReference<@Nullable Alarm> alarm = new AtomicReference<>();

  /**
   * @param forEachGrant visits, on any thread, each grant whose holder may still need a
   *     notification
   */
  DeadlineWatch(
      ClientRuntime runtime,
      ClientSettings config,
      Consumer<Consumer<Grant>> forEachGrant,
      LossNotifier losses) {
    this.runtime = runtime;
    this.config = config;
    this.forEachGrant = forEachGrant;
    this.losses = losses;
  }

  /** Ensures a scan in time for a grant, which {@code forEachGrant} must already visit. */
  void cover(Grant grant) {
    while (true) {
      Alarm current = alarm.get();
      if (current != null && !current.spent && current.scanNanos - scanNanos(grant) <= 0) {
        return;
      }
      Alarm earlier = new Alarm(grant);
      if (alarm.compareAndSet(current, earlier)) {
        replaced(current, earlier);
        return;
      }
      cancel(earlier);
    }
  }

  /**
   * Replaces the alarm after the strand has reported all overdue grants.
   *
   * @param next the grant with the nearest deadline, if there is any
   */
  void checked(@Nullable Grant next) {
    Alarm later = next == null ? null : new Alarm(next);
    replaced(alarm.getAndSet(later), later);
  }

  /** Ensures a scan for grants that have become invalid before their deadlines. */
  void scanSoon() {
    var _ = runtime.backstop().after(Duration.ofNanos(HEAD_START_NANOS_MAX), this::reportEnded);
  }

  /** Cancels the alarm, which would keep a closed client reachable. */
  void stop() {
    cancel(alarm.getAndSet(null));
  }

  private static void replaced(@Nullable Alarm former, @Nullable Alarm next) {
    if (next != null && next.spent) {
      next.startScan(); // its first scan may have relied on the former alarm
    }
    cancel(former);
  }

  private static void cancel(@Nullable Alarm former) {
    if (former != null) {
      former.spent = true;
      former.timer.cancel();
    }
  }

  private long headStartNanos(Grant grant) {
    return Math.min(HEAD_START_NANOS_MAX, config.marginNanos(grant.validityNanos()) / 4);
  }

  private long scanNanos(Grant grant) {
    return grant.deadlineNanos() + headStartNanos(grant);
  }

  private void reportEnded() {
    long nowNanos = runtime.nowNanos();
    int[] reported = {0};
    forEachGrant.accept(grant -> {
      if (grant.isAliveAt(nowNanos) || grant.awaitsCloseAt(nowNanos)) {
        cover(grant);
      } else if (losses.reportWithoutStrand(grant)) {
        reported[0]++;
      }
    });
    if (reported[0] > 0 && !runtime.isClosing()) {
      LOG.warn(
          "The lease client is blocked or busy, so another thread reported the loss of {} leases;"
              + " take a thread dump if it does not recover",
          reported[0]);
    }
  }

  private final class Alarm {
    final long scanNanos;
    final Timer.Cancellable timer;
    volatile boolean spent;

    Alarm(Grant grant) {
      long deadlineNanos = grant.deadlineNanos();
      Duration headStart = Duration.ofNanos(headStartNanos(grant));
      scanNanos = deadlineNanos + headStart.toNanos();
      // Two steps, so that the strand has its head start after a process pause too.
      timer =
          schedule(
              Duration.ofNanos(deadlineNanos - runtime.nowNanos()),
              () -> schedule(headStart, this::scanUnlessCancelled));
    }

    private Timer.Cancellable schedule(Duration delay, Runnable task) {
      return runtime.backstop().timer().schedule(delay, task);
    }

    private void scanUnlessCancelled() {
      if (!spent) {
        startScan();
      }
    }

    void startScan() {
      var _ = runtime.backstop().after(Duration.ZERO, this::scan);
    }

    private void scan() {
      spent = true; // first, so that a grant that the scan misses sets its own alarm
      reportEnded();
    }
  }
}
