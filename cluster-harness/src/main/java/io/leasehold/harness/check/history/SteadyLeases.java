package io.leasehold.harness.check.history;

import java.time.Duration;

/**
 * The names of two leases that each process has to itself, with a fixed TTL. It keeps one, and
 * acquires and releases the other, the probe, in a loop. They show what a fault on another node
 * costs this process.
 */
public final class SteadyLeases {

  /** The shortest TTL that must survive a fault in a minority. */
  public static final Duration TTL = Duration.ofSeconds(10);

  private static final String HELD = "steady-";
  private static final String PROBE = "probe-";

  private SteadyLeases() {}

  public static String held(String node, int run) {
    return HELD + node + "-" + run;
  }

  public static String probe(String node, int run) {
    return PROBE + node + "-" + run;
  }

  public static boolean isProbe(String lease) {
    return lease.startsWith(PROBE);
  }

  public static boolean includes(String lease) {
    return lease.startsWith(HELD) || isProbe(lease);
  }
}
