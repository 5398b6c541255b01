package io.leasehold.fencing;

import io.leasehold.InvalidLeaseArgumentException;

/** The token checks shared by all fenced resources. */
final class Tokens {

  /** Less than every token. */
  static final long NONE = 0;

  private Tokens() {}

  static void requireValid(long token) {
    if (token <= NONE) {
      throw new InvalidLeaseArgumentException("token", "must be positive: " + token);
    }
  }

  static void refuseStale(long token, long seen) {
    if (token < seen) {
      throw new StaleTokenException(token, seen);
    }
  }
}
