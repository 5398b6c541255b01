package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.ReplyKind;
import io.leasehold.store.core.Session;
import java.util.HashMap;
import java.util.Map;

/**
 * The tokens that the store holds for this session, according to its responses. Comparing digests
 * detects a grant that only one side knows. Confined to the strand.
 */
final class GrantLedger {

  /**
   * The tokens as a sparse bit set, keyed by token / 64. It is compact because the tokens of one
   * batch are consecutive.
   */
  private final Map<Long, Long> words = new HashMap<>();

  private int size;
  private long digest;

  void note(Event event) {
    switch (event) {
      case Event.Granted granted -> add(granted.token());
      case Event.Released released -> remove(released.token());
      case Event.Expired expired -> remove(expired.token());
      case Event.TakenOver takenOver -> remove(takenOver.token());
      case Event.Revoked revoked -> remove(revoked.token());
      case Event.Skipped _, Event.SessionOpened _, Event.SessionEnded _ -> {}
    }
  }

  void note(Reply reply) {
    switch (ReplyKind.of(reply)) {
      case GRANTED -> add(((Reply.Granted) reply).token());
      case RELEASED -> remove(((Reply.Released) reply).token());
      case LISTED -> {
        clear();
        ((Reply.Held) reply).holds().forEach(grant -> add(grant.token()));
      }
      case CLOSED -> clear();
      case CLAIM_UNUSED, NO_CHANGE -> {}
    }
  }

  void clear() {
    words.clear();
    size = 0;
    digest = 0;
  }

  boolean agreesWith(long storesDigest) {
    return digest == storesDigest;
  }

  boolean contains(long token) {
    return (words.getOrDefault(token >> 6, 0L) & bit(token)) != 0;
  }

  int size() {
    return size;
  }

  private void add(long token) {
    if (!contains(token)) {
      toggle(token);
      size++;
    }
  }

  private void remove(long token) {
    if (contains(token)) {
      toggle(token);
      size--;
    }
  }

  private void toggle(long token) {
    words.merge(token >> 6, bit(token), (word, bit) -> word.equals(bit) ? null : word ^ bit);
    digest = Session.digestWith(digest, token);
  }

  private static long bit(long token) {
    return 1L << (token & 63);
  }
}
