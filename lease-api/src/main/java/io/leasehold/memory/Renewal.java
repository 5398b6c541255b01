package io.leasehold.memory;

import io.leasehold.LeaseSettings;
import io.leasehold.holder.Trust;
import io.leasehold.time.Timer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Renews a client's session at the shortest interval among its grants and queued acquires, and enforces their local deadlines, with one timer. Methods require the store's lock unless marked thread-safe.
 */
final class Renewal {

  /**
   * Effectively infinite, but small enough not to overflow in additions.
   */
  private static final long NEVER_NANOS = Long.MAX_VALUE / 2;

  private final Node node;

  /**
   * When the last acknowledged request was first sent.
   */
  private volatile long acknowledgedNanos;

  /**
   * A lower bound on the validity of all grants and queued acquires.
   */
  private long shortestTrustNanos = NEVER_NANOS;

  private long shortestIntervalNanos = NEVER_NANOS;
  private boolean underWay;
  private Timer.@Nullable Cancellable timer;
  private long timerNanos;

  Renewal(Node node, long nowNanos) {
    this.node = node;
    this.acknowledgedNanos = nowNanos;
  }

  /**
   * Returns whether the deadline for the given validity has passed. Thread-safe.
   */
  boolean isPastDeadline(long trustNanos) {
    return node.nanos() - deadlineNanos(trustNanos) >= 0;
  }

  /** Thread-safe. */
  long deadlineNanos(long trustNanos) {
    return acknowledgedNanos + trustNanos;
  }

  /**
   * Records a response. Every acknowledged request renews the session.
   */
  void acknowledge(long sentNanos) {
    if (sentNanos - acknowledgedNanos > 0) {
      acknowledgedNanos = sentNanos;
    }
  }

  /**
   * Adds a grant or queued acquire to the schedule.
   */
  void include(LeaseSettings settings) {
    count(settings);
    setTimer();
  }

  /**
   * Ends the grants and queued acquires whose local deadline has passed.
   */
  void noticeDeadlines() {
    if (isPastDeadline(shortestTrustNanos)) {
      node.holds().inUse().forEach(Hold::noticeDeadline);
    }
  }

  private void count(LeaseSettings settings) {
    shortestTrustNanos = Math.min(shortestTrustNanos, Trust.nanosOf(settings));
    shortestIntervalNanos = Math.min(shortestIntervalNanos, settings.renewalInterval().toNanos());
  }

  private void setTimer() {
    if (shortestTrustNanos == NEVER_NANOS) {
      return;
    }
    long waitNanos =
        underWay ? shortestTrustNanos : Math.min(shortestIntervalNanos, shortestTrustNanos);
    long nextNanos = deadlineNanos(waitNanos);
    if (timer != null && timerNanos - nextNanos <= 0) {
      return;
    }
    if (timer != null) {
      timer.cancel();
    }
    timerNanos = nextNanos;
    timer = node.schedule(Duration.ofNanos(nextNanos - node.nanos()), this::timerRings);
  }

  private void timerRings() {
    timer = null;
    // Check all of them: a reader may have invalidated a grant concurrently with an
    // acknowledgement.
    node.holds().inUse().forEach(Hold::noticeDeadline);
    shortestTrustNanos = NEVER_NANOS;
    shortestIntervalNanos = NEVER_NANOS;
    for (Hold hold : node.holds().inUse()) {
      hold.settingsInForce().ifPresent(this::count);
    }
    if (!underWay && isPastDeadline(shortestIntervalNanos)) {
      renew();
    }
    setTimer();
  }

  private void renew() {
    underWay = true;
    node.sendAlways(
        () -> {},
        () -> {
          underWay = false;
          setTimer();
        });
  }
}
