package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import java.util.Set;

/**
 * Receives a session's events on the strand. Ended grants are reported before a renewal, and new
 * grants after it.
 */
public interface SessionListener {

  /** A grant or queue position has ended other than by this session's command. */
  void ended(Event event);

  /** The store held exactly these tokens at this index; all other grants up to it have ended. */
  void endedUnless(Set<Long> heldTokens, long index);

  /** A lease was handed over to this session. */
  void handedOver(Event.Granted granted, long index);

  /** Lists all grants and queue positions at this index, including any not yet reported. */
  void held(Reply.Held held, long index);

  /** The store has ended the session and all its grants. */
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
