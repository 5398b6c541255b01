package io.leasehold.raft.internal.session;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The events of this session that the local replica has applied since the last response.
 *
 * <p>The store keeps a limited number of events per session and drops them all on overflow. The
 * local replica computes the same events from the log, so they can be restored without a message
 * and at a cost that does not depend on the size of the session. Every response empties the journal
 * up to its index, and between two responses a claim causes at most three events (grant,
 * revocation, end). Confined to the strand.
 */
final class ReplicaJournal {

  private final Deque<Indexed> events = new ArrayDeque<>();
  private long answeredIndex;
  private long appliedIndex;
  private long snapshotIndex;

  void add(long index, Event event) {
    if (index > answeredIndex) {
      events.add(new Indexed(index, event));
    }
  }

  /** The replica has reported all events up to this index, except those within a snapshot. */
  void caughtUp(long index) {
    appliedIndex = Math.max(appliedIndex, index);
  }

  /** The replica has skipped to this index without reporting events. */
  void snapshotInstalled(long index) {
    snapshotIndex = index;
  }

  int size() {
    return events.size();
  }

  void clear() {
    events.clear();
  }

  /**
   * Returns the response with dropped events restored; {@code newsLost} stays set unless all were.
   * An incomplete list matters too: a grant that was accepted from the replica must enter the
   * ledger, or the digests could match although that grant has ended.
   */
  BatchReply restore(BatchReply reply) {
    boolean complete = snapshotIndex <= answeredIndex && appliedIndex >= reply.index() - 1;
    answeredIndex = reply.index();
    List<Event> restored = new ArrayList<>();
    while (!events.isEmpty() && events.element().index() <= reply.index()) {
      Indexed next = events.remove();
      // The response already contains the events of its own entry.
      if (next.index() < reply.index()) {
        restored.add(next.event());
      }
    }
    if (!reply.newsLost()) {
      return reply;
    }
    restored.addAll(reply.news());
    return new BatchReply(
        reply.status(), reply.index(), restored, !complete, reply.replies(), reply.heldDigest());
  }

  private record Indexed(long index, Event event) {}
}
