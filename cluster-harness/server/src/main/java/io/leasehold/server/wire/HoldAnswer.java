package io.leasehold.server.wire;

/**
 * The response to a successful acquire with caller renewal.
 *
 * @param holdId the secret with which to renew and release the lease
 * @param validMillis counted from when the caller sent the request
 */
public record HoldAnswer(
    boolean acquired, long fencingToken, long ttlMillis, String holdId, long validMillis) {

  @Override
  public String toString() {
    return "HoldAnswer[fencingToken=" + fencingToken + ", validMillis=" + validMillis + "]";
  }
}
