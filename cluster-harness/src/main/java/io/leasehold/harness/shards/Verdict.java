package io.leasehold.harness.shards;

/** A region's response to a coordinator's message. */
enum Verdict {
  /** The region applied the message. */
  ACCEPTED,
  /** The region has seen a newer coordinator, and ignored the message. */
  STALE,
  /** The addressed incarnation has ended or never existed, so the message had no effect. */
  GONE
}
