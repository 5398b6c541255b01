package io.leasehold.internal.text;

import java.util.ArrayList;
import java.util.List;

/** Reads an application's exception, any method of which may throw. */
public final class Causes {

  /** Limits the search, because a chain of causes can be cyclic. */
  private static final int CAUSES_MAX = 16;

  private Causes() {}

  /** Returns a failure, followed by its causes. */
  public static List<Throwable> of(Throwable failure) {
    List<Throwable> chain = new ArrayList<>();
    try {
      for (Throwable it = failure; it != null && chain.size() < CAUSES_MAX; it = it.getCause()) {
        chain.add(it);
      }
    } catch (Throwable ofApplicationCode) {
      // The chain ends here.
    }
    return chain.isEmpty() ? List.of(failure) : chain;
  }

  /** Returns the class and message of a failure and of its root cause, in one line. */
  public static String line(Throwable failure) {
    List<Throwable> chain = of(failure);
    return text(failure) + (chain.size() > 1 ? "; caused by " + text(chain.getLast()) : "");
  }

  private static String text(Throwable failure) {
    try {
      return Quoted.line(failure.toString());
    } catch (Throwable ofApplicationCode) {
      return failure.getClass().getName();
    }
  }
}
