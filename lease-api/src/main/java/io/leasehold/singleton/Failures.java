package io.leasehold.singleton;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Examines a task's exception, any method of which may throw. */
final class Failures {

  /** Limits the search, because a chain of causes can be cyclic. */
  private static final int CAUSES_MAX = 16;

  private Failures() {}

  /**
   * Returns whether an interrupt or cancellation fully explains a failure. Any other suppressed
   * exception means that a cleanup failed, such as a checkpoint in a {@code close} method.
   */
  static boolean isOnlyAnInterrupt(Throwable failure) {
    List<Throwable> causes = chainOf(failure);
    return causes.stream().anyMatch(Failures::isInterrupt)
        && causes.stream()
            .flatMap(cause -> Stream.of(cause.getSuppressed()))
            .allMatch(Failures::isInterrupt);
  }

  /** Removes the wrappers of an asynchronous task's stages. */
  static Throwable unwrap(Throwable failure) {
    List<Throwable> chain = chainOf(failure);
    return chain.stream()
        .filter(it -> !(it instanceof CompletionException))
        .findFirst()
        .orElse(chain.getLast());
  }

  /** Names the classes of a failure and its root cause. A message may quote a secret. */
  static String describe(Throwable failure) {
    List<Throwable> chain = chainOf(failure);
    String root = chain.size() > 1 ? "; caused by " + chain.getLast().getClass().getName() : "";
    return failure.getClass().getName() + root;
  }

  /** Returns a failure, followed by its causes. */
  private static List<Throwable> chainOf(Throwable failure) {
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

  private static boolean isInterrupt(Throwable cause) {
    return cause instanceof InterruptedException
        || cause instanceof CancellationException
        || cause instanceof ClosedByInterruptException
        || cause instanceof FileLockInterruptionException
        // Match the exact class, because subclasses of InterruptedIOException are timeouts.
        || cause.getClass() == InterruptedIOException.class;
  }
}
