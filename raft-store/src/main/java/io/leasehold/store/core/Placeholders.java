package io.leasehold.store.core;

import io.leasehold.Internal;
import java.util.List;
import java.util.regex.Pattern;

/**
 * No-op commands that serve as read barriers or replace rejected commands. Released members and
 * clients recognise their wire forms and replies, so none of these may change.
 *
 * @hidden
 */
@Internal
public final class Placeholders {

  /** A read barrier: reading at its log index is linearizable. No grant has token 0. */
  public static final Command BARRIER = new Command.Confirm("barrier", 0);

  /** Passes through the log without effect, because its session does not exist. */
  public static final Batch PROBE = Batch.of(new SessionId(0, 0), 1, List.of());

  /**
   * Replaces an acquire that some member could not read. Its reply is {@link Reply.NotHeld}, which
   * no acquire gets.
   */
  public static final Command UNSUPPORTED = new Command.Confirm("unsupported", 0);

  /** Replaces a command beyond a client's rights or limits. Its reply is {@link #DENIED_REPLY}. */
  public static final Command DENIED = new Command.ExpireSession(new SessionId(0, 0));

  /** The reply to any expiry command that a session sends. */
  public static final Reply DENIED_REPLY = new Reply.Refused("only the store itself may expire");

  /**
   * The start of the message with which the leader rejects a batch whose format some member cannot
   * read.
   */
  public static final String FORMAT_REJECTION = "not every member supports";

  /** The lease that a health check reads. A client with any prefix may do so. */
  public static final String PROBED_LEASE = "leasehold/health";

  private static final Pattern DENIAL = Pattern.compile("client \\S+ has no right to ");

  private Placeholders() {}

  /** Returns the reason that a client gets instead of {@link #DENIED_REPLY} if it lacks a right. */
  public static String denial(String client, String action, String remedy) {
    return "client %s has no right to %s; %s".formatted(client, action, remedy);
  }

  /** Whether a rejection is a {@link #denial}, which can be recognized only by its text. */
  public static boolean isDenial(String reason) {
    return DENIAL.matcher(reason).lookingAt();
  }

  /**
   * Whether the leader rejected a batch for its format, so that it should be retried with {@link
   * #UNSUPPORTED}. This can be recognized only by the message text.
   */
  public static boolean isFormatRejection(String message) {
    return message.contains(FORMAT_REJECTION)
        || message.contains("has fields unknown to this version"); // release 1's message
  }
}
