package io.leasehold.harness.chaos;

import java.time.Duration;

/** How a run arranges its faults. */
enum Schedule {
  /** Faults overlap; see {@link FaultPlan#of}. */
  BURSTS,
  /** One fault at a time; see {@link SerialFaults}. */
  SERIAL,
  /** Serial for the first half of the time, then bursts. */
  MIXED;

  /** The part of the time for faults that has one at a time. */
  Duration serialPart(Duration faultTime) {
    return switch (this) {
      case BURSTS -> Duration.ZERO;
      case SERIAL -> faultTime;
      case MIXED -> faultTime.dividedBy(2);
    };
  }
}
