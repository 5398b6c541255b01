package io.leasehold.singleton;

import io.leasehold.internal.text.Causes;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Examines a task's exception, any method of which may throw. */
final class Failures {

  private Failures() {}

  /**
   * Returns whether an interrupt or cancellation fully explains a failure. Any other suppressed
   * exception means that a cleanup failed, such as a checkpoint in a {@code close} method.
   */
  static boolean isOnlyAnInterrupt(Throwable failure) {
    List<Throwable> causes = Causes.of(failure);
    return causes.stream().anyMatch(Failures::isInterrupt)
        && causes.stream()
            .flatMap(cause -> Stream.of(cause.getSuppressed()))
            .allMatch(Failures::isInterrupt);
  }

  /** Removes the wrappers of an asynchronous task's stages. */
  static Throwable unwrap(Throwable failure) {
    List<Throwable> chain = Causes.of(failure);
    return chain.stream()
        .filter(it -> !(it instanceof CompletionException))
        .findFirst()
        .orElse(chain.getLast());
  }

  /** Names the classes of a failure and its root cause. A message may quote a secret. */
  static String describe(Throwable failure) {
    List<Throwable> chain = Causes.of(failure);
    String root = chain.size() > 1 ? "; caused by " + chain.getLast().getClass().getName() : "";
    return failure.getClass().getName() + root;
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
