package io.leasehold.singleton;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/** Recognizes the exceptions with which a task merely acknowledges its cancellation. */
final class Interrupts {

  /** Limits the search, because a chain of causes can be cyclic. */
  private static final int CAUSES_MAX = 16;

  private Interrupts() {}

  /**
   * Returns whether an interrupt or cancellation fully explains a failure. Any other suppressed
   * exception means that a cleanup failed, such as a checkpoint in a {@code close} method.
   */
  static boolean explain(Throwable failure) {
    List<Throwable> causes = chainOf(failure);
    return causes.stream().anyMatch(Interrupts::isInterrupt)
        && causes.stream()
            .flatMap(cause -> Stream.of(cause.getSuppressed()))
            .allMatch(Interrupts::isInterrupt);
  }

  /** Returns a failure, followed by its causes. */
  static List<Throwable> chainOf(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .toList();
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
