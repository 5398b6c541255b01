package io.leasehold.memory;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.Trust;
import io.leasehold.time.Timer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Renews a client's session at the shortest interval among its grants and queued acquires, and
 * enforces their local deadlines, with one timer. Methods require the store's lock unless marked
 * thread-safe.
 */
final class RenewalSchedule {

  /** Effectively infinite, but small enough not to overflow in additions. */
  private static final long NEVER_NANOS = Long.MAX_VALUE / 2;

  private final LeaseClient client;

  /** When the last acknowledged request was first sent. */
  private volatile long acknowledgedNanos;

  /** Ahead of {@link #acknowledgedNanos} only during a check of all leases. */
  private long latestSentNanos;

  private boolean checking;

  /** A lower bound on the validity of all grants and queued acquires. */
  private long shortestValidityNanos = NEVER_NANOS;

  private long shortestIntervalNanos = NEVER_NANOS;
  private boolean inProgress;
  private Timer.@Nullable Cancellable timer;
  private long timerNanos;

  RenewalSchedule(LeaseClient client, long nowNanos) {
    this.client = client;
    this.acknowledgedNanos = nowNanos;
    this.latestSentNanos = nowNanos;
  }

  /** Returns whether the deadline for the given validity has passed. Thread-safe. */
  boolean isPastDeadline(long validityNanos) {
    return client.nanos() - deadlineNanos(validityNanos) >= 0;
  }

  /** Thread-safe. */
  long deadlineNanos(long validityNanos) {
    return acknowledgedNanos + validityNanos;
  }

  /** Records a response. Every acknowledged request renews the session. */
  void acknowledge(long sentNanos) {
    if (sentNanos - latestSentNanos > 0) {
      latestSentNanos = sentNanos;
    }
    if (!checking) {
      acknowledgedNanos = latestSentNanos;
    }
  }

  /** Adds a grant or queued acquire to the schedule. */
  void include(LeaseSettings settings) {
    count(settings);
    setTimer();
  }

  /** Ends the grants and queued acquires whose local deadline has passed. */
  void checkDeadlines() {
    if (!checking && isPastDeadline(shortestValidityNanos)) {
      checkAll();
    }
  }

  /**
   * Each loss sends a request. That request must not start another check, which would recurse once
   * per lease, and its acknowledgement must not revive the overdue leases that follow.
   */
  private void checkAll() {
    checking = true;
    try {
      client.states().inUse().forEach(LeaseState::checkDeadline);
    } finally {
      checking = false;
    }
    acknowledgedNanos = latestSentNanos;
  }

  private void count(LeaseSettings settings) {
    shortestValidityNanos = Math.min(shortestValidityNanos, Trust.nanosOf(settings));
    shortestIntervalNanos = Math.min(shortestIntervalNanos, settings.renewalInterval().toNanos());
  }

  private void setTimer() {
    if (shortestValidityNanos == NEVER_NANOS) {
      return;
    }
    long waitNanos =
        inProgress ? shortestValidityNanos : Math.min(shortestIntervalNanos, shortestValidityNanos);
    long nextNanos = deadlineNanos(waitNanos);
    if (timer != null && timerNanos - nextNanos <= 0) {
      return;
    }
    if (timer != null) {
      timer.cancel();
    }
    timerNanos = nextNanos;
    timer = client.schedule(Duration.ofNanos(nextNanos - client.nanos()), this::onTimer);
  }

  private void onTimer() {
    timer = null;
    // Check every lease: another thread may have seen a grant's deadline pass just as an
    // acknowledgement extended it.
    checkAll();
    shortestValidityNanos = NEVER_NANOS;
    shortestIntervalNanos = NEVER_NANOS;
    for (LeaseState state : client.states().inUse()) {
      state.settingsInForce().ifPresent(this::count);
    }
    if (!inProgress && isPastDeadline(shortestIntervalNanos)) {
      renew();
    }
    setTimer();
  }

  private void renew() {
    inProgress = true;
    client.sendAlways(
        () -> {},
        () -> {
          inProgress = false;
          setTimer();
        });
  }
}
