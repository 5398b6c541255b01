package io.leasehold.server.cli;

/** A failure that is reported by its message alone, with exit code 1. */
final class CommandFailedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  CommandFailedException(String message) {
    super(message);
  }
}
