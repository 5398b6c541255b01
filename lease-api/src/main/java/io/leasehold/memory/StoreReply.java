package io.leasehold.memory;

/** The store's response to an acquire. */
sealed interface StoreReply {

  /** The requester holds the lease. */
  record Granted(long token) implements StoreReply {}

  /** Another holder has the lease. */
  record HeldByOther() implements StoreReply {}

  /** The requester is queued; the grant will arrive as an event. */
  record Queued() implements StoreReply {}

  /** Rejected without effect because a limit was reached. */
  record Refused(String reason) implements StoreReply {}
}
