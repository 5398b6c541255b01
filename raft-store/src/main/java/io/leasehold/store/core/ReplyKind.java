package io.leasehold.store.core;

import io.leasehold.Internal;
import java.util.List;

/** What a type of reply says about its session's grants and claims. */
@Internal
public enum ReplyKind {
  GRANTED(Reply.Granted.class),
  RELEASED(Reply.Released.class),
  /** A queue entry has ended, or an acquire has left no claim. */
  CLAIM_UNUSED(Reply.Left.class, Reply.HeldByOther.class),
  /** The reply lists all grants. */
  LISTED(Reply.Held.class),
  /** All grants have ended. */
  CLOSED(Reply.SessionClosed.class),
  /** The grants are unchanged, or an event reports the change. */
  NO_CHANGE(
      Reply.Queued.class,
      Reply.Confirmed.class,
      Reply.NotHeld.class,
      Reply.Revoked.class,
      Reply.SessionOpened.class,
      Reply.Decided.class,
      Reply.Refused.class);

  private static final List<ReplyKind> ALL = List.of(values());

  @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
  private final List<Class<?>> types;

  ReplyKind(Class<?>... types) {
    this.types = List.of(types);
  }

  /** Returns a reply's kind. */
  public static ReplyKind of(Reply reply) {
    for (int i = 0; i < ALL.size(); i++) {
      if (ALL.get(i).types.contains(reply.getClass())) {
        return ALL.get(i);
      }
    }
    throw new IllegalStateException("no kind for " + reply.getClass());
  }
}
