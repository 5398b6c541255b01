package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * The result of a batch, from which a client tracks its session's grants.
 *
 * @param status whether the batch was applied
 * @param index the log index at which it was applied
 * @param news the session's events since the previous reply, in log order, except those that {@code
 *     replies} report
 * @param newsLost whether events were dropped on overflow, so that the client must reconcile
 * @param replies one reply per command
 * @param heldDigest the {@linkplain Session#digestWith digest} of the session's unrevoked tokens
 */
public record BatchReply(
    Status status,
    long index,
    List<Event> news,
    boolean newsLost,
    List<Reply> replies,
    long heldDigest) {

  public BatchReply {
    requireNonNull(status, "status");
    news = List.copyOf(news);
    replies = List.copyOf(replies);
  }

  static BatchReply withoutEffect(Status status, long index) {
    return new BatchReply(status, index, List.of(), false, List.of(), 0);
  }

  /** Whether a batch was applied. */
  public enum Status {
    /** Applied by this entry or by an earlier duplicate. */
    APPLIED,
    /** Not applied: the session does not exist or has ended. */
    SESSION_UNKNOWN,
    /** Not applied: a later batch of the session has been applied. */
    STALE,
    /** Not applied: the batch was malformed or exceeded a limit. */
    REFUSED
  }
}
