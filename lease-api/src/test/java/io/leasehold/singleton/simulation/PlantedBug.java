package io.leasehold.singleton.simulation;

/** Breaks an assumption of the job, so that its history must fail the check. */
enum PlantedBug {
  NONE,
  /** The store confirms a save, and applies it later, unless the instance has died by then. */
  EARLY_CONFIRMATION,
  /** A read returns the record as it was before the last save. */
  STALE_READ,
  /** A read finds no record. */
  FORGOTTEN_RECORD,
  /** The job sees a failed attempt as a success. */
  SWALLOWED_FAILURE,
  /** The log loses the reports of missed ticks. */
  LOST_REPORT,
  /** One instance has the other mode. */
  WRONG_MODE,
  /** The holder cannot see an operator's request. */
  HIDDEN_REQUEST,
  /** A holder sometimes reads an earlier resume instead of the pause. */
  STALE_PAUSE,
  /** The store applies a save of the position later, even after another grant. */
  UNFENCED_POSITION
}
