package io.leasehold.store.protocol.codec;

/** A field is missing, too large or unknown. Each codec wraps this in its own exception. */
final class MalformedFieldException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  MalformedFieldException(String message) {
    super(message);
  }
}
