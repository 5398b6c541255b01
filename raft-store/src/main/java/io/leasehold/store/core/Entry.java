package io.leasehold.store.core;

/**
 * The metadata of a log entry.
 *
 * @param index the log index
 * @param term the Raft term in which the entry was appended
 * @param stampNanos the leader's reading of lease time
 * @param stampTerm the term of that reading; a stamp from another term is ignored (correctness.md,
 *     P2)
 * @param tokenFloor an exclusive lower bound for tokens from this entry on; 0 once the cluster has
 *     a token base
 */
public record Entry(long index, long term, long stampNanos, long stampTerm, long tokenFloor) {

  boolean hasValidStamp() {
    return stampTerm == term;
  }
}
