package io.leasehold.internal.concurrent;

import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * A request to stop a recipe's work. docs/internals/architecture.md has the effects of each.
 *
 * @param cause for the log
 * @param cooldown how long not to compete after {@link Outcome#PASSED_ON}
 */
public record Stop(String cause, Deadline deadline, Outcome lease, Duration cooldown) {

  /** When running work is aborted. Of several stops, the later constant applies. */
  public enum Deadline {
    /** A job's running tick takes as long as it needs. */
    NEVER,
    AFTER_GRACE,
    /** The same, for a caller that blocks, and so cannot advance a virtual time. */
    AFTER_REAL_GRACE,
    NOW,
    /** Now, and nothing waits for the work, because it cannot end. */
    NOW_WITHOUT_WAITING
  }

  /** What becomes of the lease. Of several stops, the later constant applies. */
  public enum Outcome {
    /** This stop only changes the deadline of others. */
    UNCHANGED,
    /** Released after the work. The recipe competes again. */
    PASSED_ON,
    /** Kept for an application's hook that may act as the leader. Otherwise {@link #RELEASED}. */
    KEPT,
    /** Released after the work, which ends this start of the recipe. */
    RELEASED,
    /** The provider closes without waiting for the work, whose other threads may still run. */
    EXPIRES
  }

  public static final Stop NONE = new Stop("", Deadline.NEVER, Outcome.UNCHANGED);
  public static final Stop AFTER_TICK = new Stop("shutting down", Deadline.NEVER, Outcome.RELEASED);
  public static final Stop CLOSE =
      new Stop("shutting down", Deadline.AFTER_GRACE, Outcome.RELEASED);
  static final Stop PROVIDER_CLOSE =
      new Stop(CLOSE.cause, Deadline.AFTER_REAL_GRACE, Outcome.RELEASED);
  static final Stop EXIT = new Stop("the JVM is exiting", Deadline.AFTER_GRACE, Outcome.KEPT);
  static final Stop EXIT_WITH_CLOSE = new Stop(EXIT.cause, Deadline.AFTER_GRACE, Outcome.RELEASED);
  static final Stop TASK_CLOSES_PROVIDER =
      new Stop("it closed its provider", Deadline.NOW, Outcome.EXPIRES);
  static final Stop TASK_EXITS =
      new Stop("it called System.exit", Deadline.NOW_WITHOUT_WAITING, Outcome.EXPIRES);

  private Stop(String cause, Deadline deadline, Outcome lease) {
    this(cause, deadline, lease, Duration.ZERO);
  }

  public static Stop stepDown(Duration cooldown) {
    String cause = "stepping down for " + DurationText.of(cooldown);
    return new Stop(cause, Deadline.AFTER_GRACE, Outcome.PASSED_ON, cooldown);
  }

  /** Returns a stop that ends a grace which has begun, and omits any later one. */
  public static Stop endOfGrace(String cause) {
    return new Stop(cause, Deadline.NOW, Outcome.UNCHANGED);
  }

  /** Returns the lasting effect of this stop and a later one. */
  public Stop and(Stop later) {
    Stop stronger = later.lease.compareTo(lease) > 0 ? later : this;
    return new Stop(
        stronger.cause, Collections.max(List.of(deadline, later.deadline)), stronger.lease);
  }

  public boolean allowsGrace() {
    return deadline.compareTo(Deadline.NOW) < 0;
  }

  /** Returns whether this start of the recipe ends. */
  public boolean ends() {
    return lease.compareTo(Outcome.RELEASED) >= 0;
  }
}
