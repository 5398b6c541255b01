package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import java.util.Set;

/**
 * What a session's owner has to know. Called on the strand. What has ended is told before the
 * deadlines of all else move, what has begun after.
 */
public interface SessionListener {

  /** Something of this session's has ended other than by its own command. */
  void ended(Event event);

  /** At this index the store held exactly these: what else there was has ended. */
  void endedUnless(Set<Long> heldTokens, long index);

  /** A lease was handed over to this session. */
  void handedOver(Event.Granted granted, long index);

  /** At this index the store had exactly these holds and places in queues: some may be news. */
  void held(Reply.Held held, long index);

  /** The session is gone in the store, and all holds with it. */
  void sessionLost(LiveSession lost);

  /** Returns the number of acquires that have a position in a queue. */
  int queuedAcquires();

  /** Ends the grants whose deadline has passed. */
  void endOverdue();

  /** Moves all deadlines, counting from when the acknowledged batch was first sent. */
  void renew(LiveSession renewed, long firstSentNanos);

  /**
   * The event stream reports a grant before any response has. An unexpected one must be left to the
   * next response, which shows whether it was already released.
   */
  void handedOverEarly(Event.Granted granted, long index);

  /** Restores the deadline timer, which a fatal error may have dropped. */
  void rescheduleDeadlines();

  /** The transport has stopped permanently, and all pending commands have failed. */
  void storeStopped(String why);
}
