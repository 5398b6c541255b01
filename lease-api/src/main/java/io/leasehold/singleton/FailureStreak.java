package io.leasehold.singleton;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The consecutive failures of a singleton's task on this node. A streak also ends with time,
 * because a healthy task may never return, or may have moved to another node. Only {@link
 * #isFailing} is thread-safe.
 */
final class FailureStreak {

  /** The number of consecutive failures from which a task counts as failing, as for partitions. */
  private static final int REPEATED = 3;

  /** Independent of the TTL, so that a short outage ends well before the alert would fire. */
  private static final Duration RECOVERY = Duration.ofMinutes(1);

  private final Timer timer;
  private final AtomicInteger failures = new AtomicInteger();
  private Timer.Cancellable expiry = () -> {};

  FailureStreak(Timer timer) {
    this.timer = timer;
  }

  /** Records a failure, after which this node does not compete for the given time. */
  void failed(Duration retryDelay) {
    expiry.cancel();
    expiry = timer.schedule(retryDelay.plus(RECOVERY), () -> failures.set(0));
    failures.updateAndGet(earlier -> Math.min(earlier + 1, REPEATED));
  }

  void reset() {
    expiry.cancel();
    failures.set(0);
  }

  boolean isFailing() {
    return failures.get() == REPEATED;
  }
}
