package io.leasehold.store.protocol.codec;

/** A row value is malformed or unsupported. */
public final class MalformedRowException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  MalformedRowException(String message, Throwable cause) {
    super(message, cause);
  }
}
