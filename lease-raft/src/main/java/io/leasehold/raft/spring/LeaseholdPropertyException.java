package io.leasehold.raft.spring;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A property is missing or invalid; the message names it. */
final class LeaseholdPropertyException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  LeaseholdPropertyException(String message, @Nullable IllegalArgumentException cause) {
    super(message, cause);
  }

  /**
   * Runs code that reads settings, and converts its {@link IllegalArgumentException} for the
   * failure analyzer.
   */
  @CanIgnoreReturnValue
  static <T> T checked(Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      throw new LeaseholdPropertyException(
          String.valueOf(e.getMessage()).replaceFirst("^invalid", "Invalid"), e);
    }
  }
}
