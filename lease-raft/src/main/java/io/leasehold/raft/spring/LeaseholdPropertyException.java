package io.leasehold.raft.spring;

import org.jspecify.annotations.Nullable;

/** A property is missing or invalid; the message names it. */
final class LeaseholdPropertyException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  LeaseholdPropertyException(String message, @Nullable IllegalArgumentException cause) {
    super(message, cause);
  }
}
