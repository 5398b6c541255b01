package io.leasehold.raft.internal.hold;

import java.time.Duration;

/**
 * A confirmed grant.
 *
 * @param id the secret with which to renew and release it
 * @param validity how long the caller may rely on it, from when the caller sent its request
 */
public record Hold(String id, long fencingToken, Duration validity) {

  @Override
  public String toString() {
    return "Hold[fencingToken=" + fencingToken + ", validity=" + validity + "]";
  }
}
