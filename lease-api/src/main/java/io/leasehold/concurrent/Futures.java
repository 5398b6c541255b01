package io.leasehold.concurrent;

import io.leasehold.Internal;
import java.util.concurrent.CompletionException;

/**
 * Error handling for completion stages.
 *
 * @hidden
 */
@Internal
public final class Futures {

  /** Removes every enclosing {@link CompletionException} that has a cause. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
  }

  private Futures() {}
}
