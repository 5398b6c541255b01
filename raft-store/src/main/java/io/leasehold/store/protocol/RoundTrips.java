package io.leasehold.store.protocol;

import java.time.Duration;

/** The longest supported round trip between members, and the fixed timeouts that derive from it. */
public final class RoundTrips {

  /** Longer round trips count as this, so that a congested link cannot postpone every timeout. */
  public static final Duration LONGEST = Duration.ofMillis(300);

  /**
   * The fixed timeout of a request on a new connection: a round trip each for TCP, TLS, HTTP/2 and
   * the request, and one to spare.
   */
  public static final Duration CONNECT_LIMIT = LONGEST.multipliedBy(5);

  /** The fixed timeout for confirming that the connections which Raft uses work. */
  public static final Duration CONFIRM_LIMIT = LONGEST.multipliedBy(3).plusMillis(100);

  private RoundTrips() {}
}
