package io.leasehold.harness.check.history;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The owner names that identify HTTP holders in a history. These holders record the same events as
 * the others. A successful renewal is an acquire that confirms the token, and a loss has one of
 * three reasons:
 *
 * <ul>
 *   <li>{@code EXPIRED}: the holder deliberately stopped renewing, and reached its deadline.
 *   <li>{@code UNREACHABLE}: the deadline passed although it tried to renew.
 *   <li>{@code SESSION_LOST}: a renewal returned {@code alive: false}.
 * </ul>
 */
public final class HttpOwners {

  private static final String INFIX = "-http-";

  private HttpOwners() {}

  public static String name(String node, int number) {
    return node + INFIX + number;
  }

  public static boolean includes(Handle handle) {
    return handle.owner().contains(INFIX);
  }

  /** Returns the node that runs this owner; empty unless it is an HTTP holder. */
  public static Optional<String> nodeOf(@Nullable String owner) {
    return Optional.ofNullable(owner)
        .filter(name -> name.contains(INFIX))
        .map(name -> name.substring(0, name.indexOf(INFIX)));
  }
}
