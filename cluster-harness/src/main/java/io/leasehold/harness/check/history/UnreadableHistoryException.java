package io.leasehold.harness.check.history;

/**
 * Thrown if a file is not a history that this version can read. The message gives the location and
 * the cause.
 */
public final class UnreadableHistoryException extends Exception {

  UnreadableHistoryException(String message) {
    super(message);
  }

  UnreadableHistoryException(String message, Throwable cause) {
    super(message, cause);
  }
}
