package io.leasehold.store.protocol.codec;

/** A batch is malformed or unsupported. None of its commands may take effect. */
public final class MalformedBatchException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  MalformedBatchException(String message, Throwable cause) {
    super(message, cause);
  }
}
