package io.leasehold.store.member.replica;

import io.leasehold.store.core.SessionId;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Recognizes the sessions that call again as soon as they have a response. It keeps only the
 * responses of one {@link #PAUSE_MAX}. Not thread-safe.
 */
final class BusySessions {

  /** The longest time between a response and a call that continues a streak. */
  static final Duration PAUSE_MAX = Duration.ofMillis(20);

  /** A session is busy from this streak on. An acquire and its immediate release are only two. */
  static final int STREAK = 3;

  private record Response(int streak, long nanos) {

    boolean isRecent(long now) {
      return now - nanos <= PAUSE_MAX.toNanos();
    }
  }

  /** Oldest first. */
  private final Map<SessionId, Response> responses = new LinkedHashMap<>();

  /** Counts a session's calls without a pause, including one made now, up to {@link #STREAK}. */
  int streak(SessionId session, long now) {
    Response last = responses.get(session);
    return last != null && last.isRecent(now) ? Math.min(STREAK, last.streak() + 1) : 1;
  }

  void responded(SessionId session, int streak, long now) {
    responses.remove(session);
    Iterator<Response> oldest = responses.values().iterator();
    while (oldest.hasNext() && !oldest.next().isRecent(now)) {
      oldest.remove();
    }
    responses.put(session, new Response(streak, now));
  }
}
