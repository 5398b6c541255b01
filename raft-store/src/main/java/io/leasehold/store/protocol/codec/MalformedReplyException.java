package io.leasehold.store.protocol.codec;

/** A reply is malformed or unsupported. */
public final class MalformedReplyException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  MalformedReplyException(String message, Throwable cause) {
    super(message, cause);
  }
}
