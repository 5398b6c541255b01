package io.leasehold.singleton;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A job's running tick and latest outcome on this node. Outlives each stop and start. Thread-safe.
 */
final class JobStatus {

  private volatile @Nullable TickRun running;
  private volatile @Nullable Instant lastSuccess;
  private volatile boolean failing;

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

  /** Records an exception or a timeout. */
  void tickFailed() {
    failing = true;
  }

  /** Records that an earlier run, a failed claim or a clock that was set back prevents a tick. */
  void tickPrevented() {
    failing = true;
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
