package io.leasehold.store.protocol.codec;

import org.jspecify.annotations.Nullable;

/** A committed entry cannot be decoded. The node must stop: skipping it would cause divergence. */
public final class UnreadableEntryException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  UnreadableEntryException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
