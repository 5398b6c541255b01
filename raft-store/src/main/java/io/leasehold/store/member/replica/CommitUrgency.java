package io.leasehold.store.member.replica;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Reply;
import java.util.function.Predicate;

/**
 * How soon the leader tells the followers, unasked, that an entry is committed. Every entry with
 * events is announced. For reads, the notice only saves a round trip: a member whose read this rule
 * misses asks the leader ({@link CommitRequests}).
 */
enum CommitUrgency {

  /** A waiter, holder or read may be blocked until a follower applies the entry. */
  NOW,

  /** Watches may report the entry. */
  SOON,

  /** No notice is sent unless a follower asks, as for renewals. */
  NONE;

  static CommitUrgency of(EntryOutcome outcome, String leader) {
    boolean read = mayBeRead(outcome);
    if (outcome.concernsOthers() || (read && isFromAnotherNode(outcome, leader))) {
      return NOW;
    }
    return read || !outcome.events().isEmpty() ? SOON : NONE;
  }

  /**
   * Whether a member may be waiting for an urgent entry.
   *
   * @param usesMember whether a session may receive its events from that member
   */
  static boolean concerns(EntryOutcome outcome, Predicate<Holder> usesMember) {
    for (Change change : outcome.changes()) {
      if (change instanceof Change.PutSession put && put.session().newsLost()) {
        return true;
      }
      if (change instanceof Change.PutNews put
          && !put.news().isEmpty()
          && usesMember.test(put.news().getFirst().holder())) {
        return true;
      }
    }
    return mayBeRead(outcome);
  }

  /**
   * Whether the entry may contain a read barrier. A barrier is a confirm command for a nonexistent
   * grant, so its reply is {@link Reply.NotHeld}.
   */
  private static boolean mayBeRead(EntryOutcome outcome) {
    for (BatchReply batch : outcome.replies()) {
      for (Reply reply : batch.replies()) {
        if (reply instanceof Reply.NotHeld) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isFromAnotherNode(EntryOutcome outcome, String leader) {
    for (Change change : outcome.changes()) {
      if (change instanceof Change.PutSession put && !put.session().node().equals(leader)) {
        return true;
      }
    }
    return false;
  }
}
