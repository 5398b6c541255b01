package io.leasehold.singleton.simulation;

/** The faults of a simulated job. Each seed enables some of these. */
enum Fault {
  CRASH,
  PAUSE,
  PARTITION,
  /** All instances crash, and return up to ten days later. */
  OUTAGE,
  GRACEFUL_STOP,
  STEP_DOWN,
  /** Every attempt on one instance fails. */
  FAILING_HOST,
  /** Every attempt of one tick fails. */
  FAILING_TICK,
  /** Every attempt of one tick crashes its instance. */
  FATAL_TICK,
  /** An attempt takes up to three periods. */
  SLOW_RUN,
  /** A wall clock is wrong by up to 30 s, or by up to three periods. */
  WRONG_CLOCK,
  /** A rolling deployment of another schedule, which the next one may roll back. */
  NEW_SCHEDULE,
  THROWING_CALENDAR,
  /** A save fails with an unknown outcome, and takes effect before that, after that, or never. */
  UNKNOWN_SAVE,
  /** A save or a read fails without effect. */
  UNAVAILABLE_STORE,
  RUN_REQUEST,
  SKIP_REQUEST,
  REMOVE_REQUEST,
  /** An operator pauses the job, and resumes it up to six periods later. */
  PAUSE_REQUEST,
  /** An attempt reads and saves the position, also after its end. */
  POSITION_USE
}
