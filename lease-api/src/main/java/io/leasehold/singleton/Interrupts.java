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

  /** A chain of causes can be cyclic. */
  private static final int CAUSES_MAX = 16;

  private Interrupts() {}

  /** A suppressed exception is a failed cleanup, such as a checkpoint in a {@code close} method. */
  static boolean explain(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX).toList();
    return causes.stream().anyMatch(Interrupts::isInterrupt)
        && causes.stream()
            .flatMap(cause -> Stream.of(cause.getSuppressed()))
            .allMatch(Interrupts::isInterrupt);
  }

  private static boolean isInterrupt(Throwable cause) {
    return cause instanceof InterruptedException
        || cause instanceof CancellationException
        || cause instanceof ClosedByInterruptException
        || cause instanceof FileLockInterruptionException
        || cause.getClass() == InterruptedIOException.class; // its subclasses are timeouts
  }
}
