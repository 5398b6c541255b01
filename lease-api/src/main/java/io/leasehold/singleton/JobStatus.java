package io.leasehold.singleton;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A job's running tick and latest outcome on this node. Outlives each stop and start. Thread-safe.
 */
final class JobStatus {

  /** Long enough for the alert to fire, even if the next tick succeeds immediately. */
  private static final Duration FAILING_AFTER_ABANDONMENT = Duration.ofMinutes(10);

  private volatile @Nullable TickRun running;
  private volatile @Nullable Instant lastSuccess;
  private volatile boolean failing;
  private volatile @Nullable Instant abandonedAt;
  private volatile @Nullable Instant startedAt;
  private volatile @Nullable Tick unrecorded;

  void started(Instant now) {
    startedAt = now;
  }

  /** Returns the time of the job's latest start. */
  Optional<Instant> startedAt() {
    return Optional.ofNullable(startedAt);
  }

  /** Returns the tick that has succeeded on this node, and still lacks its record. */
  @Nullable Tick unrecorded() {
    return unrecorded;
  }

  void setUnrecorded(@Nullable Tick tick) {
    unrecorded = tick;
  }

  void tickStarted(TickRun run) {
    running = run;
  }

  void tickStopped() {
    running = null;
  }

  void tickSucceeded(Instant now) {
    failing = false;
    lastSuccess = now;
  }

  /** Records an exception, a timeout or an abandoned tick. */
  void tickFailed() {
    failing = true;
  }

  /** Records that an earlier run, a failed claim or a clock that was set back prevents a tick. */
  void tickPrevented() {
    failing = true;
  }

  /** May be called without the lease, so it leaves {@link #isFailing} to the holder. */
  void tickAbandoned(Instant now) {
    abandonedAt = now;
  }

  /** Records that the current tick needs no run, so that nothing prevents it. */
  void tickFoundDone() {
    failing = false;
  }

  boolean hasAbandonedRecently(InstantSource clock) {
    Instant time = abandonedAt;
    return time != null && clock.instant().isBefore(time.plus(FAILING_AFTER_ABANDONMENT));
  }

  /** Only the holder reports a failure, because another node cannot see the next success. */
  void grantEnded() {
    failing = false;
  }

  boolean isFailing() {
    return failing;
  }

  boolean isStuck() {
    TickRun run = running;
    return run != null && run.isStuck();
  }

  Optional<Instant> runningTick() {
    return Optional.ofNullable(running).map(TickRun::time);
  }

  Optional<Instant> lastSuccess() {
    return Optional.ofNullable(lastSuccess);
  }
}
