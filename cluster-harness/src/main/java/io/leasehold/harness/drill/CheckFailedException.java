package io.leasehold.harness.drill;

/** A failed check. Unlike other exceptions, it is never retried. */
final class CheckFailedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  CheckFailedException(String message) {
    super(message);
  }
}
