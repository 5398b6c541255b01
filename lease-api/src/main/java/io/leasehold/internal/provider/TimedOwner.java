package io.leasehold.internal.provider;

import java.util.HexFormat;

/**
 * The stored owner of a timed lease on Raft: the application's owner, a slash and 16 hex digits.
 */
public final class TimedOwner {

  private static final int DIGITS = 16;

  private static final String RESOLVER = "#resolver";

  private static final String SHEDLOCK = "/shedlock-";

  private TimedOwner() {}

  /** Returns the owner of the ShedLock lock with this number. */
  public static String ofShedLock(String owner, long number) {
    return owner + SHEDLOCK + number;
  }

  /** Returns whether a stored owner has the mark of {@link #ofShedLock}. */
  public static boolean isShedLock(String owner) {
    return matches(owner) && owner.contains(SHEDLOCK);
  }

  /** Marks the owner of a lease that decides whether a cluster survives, and so has a reserve. */
  public static String ofResolver(String owner) {
    return owner + RESOLVER;
  }

  /** Returns whether a stored owner has the mark of {@link #ofResolver}. */
  public static boolean isResolver(String owner) {
    return matches(owner)
        && owner.startsWith(RESOLVER, owner.length() - DIGITS - 1 - RESOLVER.length());
  }

  /** Returns the owner for the handle with this unique id. */
  public static String of(String owner, long id) {
    return owner + "/" + HexFormat.of().toHexDigits(id);
  }

  /**
   * Returns whether an owner has this form. Use the result only for display, because the owner of
   * an ordinary lease can have the same form. Allocates nothing.
   */
  public static boolean matches(String owner) {
    int start = owner.length() - DIGITS;
    if (start < 2 || owner.charAt(start - 1) != '/') {
      return false;
    }
    for (int i = start; i < owner.length(); i++) {
      if (!HexFormat.isHexDigit(owner.charAt(i))) {
        return false;
      }
    }
    return true;
  }
}
