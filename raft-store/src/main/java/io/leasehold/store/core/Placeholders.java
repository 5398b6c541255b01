package io.leasehold.store.core;

import java.util.List;
import java.util.regex.Pattern;

/**
 * No-op commands that serve as read barriers or replace rejected commands. Members and clients of
 * other releases recognise their wire forms and replies, so none of these may change.
 */
public final class Placeholders {

  /** A read barrier: reading at its log index is linearizable. No grant has token 0. */
  public static final Command BARRIER = new Command.Confirm("barrier", 0);

  /** Passes through the log without effect, because its session does not exist. */
  public static final Batch PROBE = Batch.of(new SessionId(0, 0), 1, List.of());

  /** Replaces a command beyond a client's rights or limits. Its reply is {@link #DENIED_REPLY}. */
  public static final Command DENIED = new Command.ExpireSession(new SessionId(0, 0));

  /** The reply to any expiry command that a session sends. */
  public static final Reply DENIED_REPLY = new Reply.Refused("only the store itself may expire");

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
}
