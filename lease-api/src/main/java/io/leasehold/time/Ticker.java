package io.leasehold.time;

/** A monotonic clock. Only differences are meaningful, so compare readings by subtraction. */
@FunctionalInterface
public interface Ticker {

  /** Returns nanoseconds since an arbitrary origin. Never decreases, even across threads. */
  long nanos();
}
