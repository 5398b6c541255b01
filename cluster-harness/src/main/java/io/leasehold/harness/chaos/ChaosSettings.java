package io.leasehold.harness.chaos;

import io.leasehold.internal.text.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * The settings of a chaos run.
 *
 * @param addressCache how long the nodes' JVMs cache a resolved address
 * @param balancer whether clients reach the members only through a TCP balancer
 * @param discovery whether clients may use the addresses that members advertise
 * @param autoReplace whether the leader replaces wiped members
 * @param tls whether the Raft, client and HTTP ports use TLS
 * @param thinkTime the mean of an additional pause before each acquire
 * @param command the command line that repeats the run, for the history
 * @param folder the output directory for the history, the report and the logs
 */
record ChaosSettings(
    long seed,
    Duration duration,
    Set<FaultKind> kinds,
    Schedule schedule,
    NetworkKind network,
    Duration addressCache,
    int nodes,
    int clients,
    boolean balancer,
    boolean discovery,
    boolean autoReplace,
    boolean tls,
    int leases,
    Duration ttl,
    Duration thinkTime,
    long snapshotLogBytes,
    String command,
    Path folder) {

  ChaosSettings {
    kinds = kinds.isEmpty() ? Set.of() : EnumSet.copyOf(kinds);
    if (nodes < 1 || nodes > 9) {
      throw new IllegalArgumentException("nodes must be 1 to 9: " + nodes);
    }
    if (clients < 0 || clients > 9) {
      throw new IllegalArgumentException("clients must be 0 to 9: " + clients);
    }
    if (clients == 0 && kinds.stream().anyMatch(FaultKind::targetsClient)) {
      throw new IllegalArgumentException(
          "client faults need a client, but --clients is 0; raise it or omit those faults");
    }
    if (clients == 0 && balancer) {
      throw new IllegalArgumentException(
          "--balancer needs a client, but --clients is 0; raise it or omit --balancer");
    }
    if (balancer && network != NetworkKind.LOCAL) {
      throw new IllegalArgumentException(
          "--balancer runs on loopback, but --network is " + network.word() + "; omit one of them");
    }
    if (autoReplace && (nodes < 3 || !kinds.contains(FaultKind.WIPE))) {
      throw new IllegalArgumentException(
          "--auto-replace needs the wipe fault and at least 3 nodes; change --faults or --nodes, or omit it");
    }
    if (!allowsDuplicates(network, nodes) && kinds.stream().anyMatch(FaultKind::startsDuplicate)) {
      throw new IllegalArgumentException(
          "stray and clone need --network pods and at least 3 nodes; change --network or --nodes, or omit those faults");
    }
    if (leases < 1 || leases > 1_000) {
      throw new IllegalArgumentException("leases must be 1 to 1000: " + leases);
    }
    if (duration.compareTo(Duration.ofSeconds(10)) < 0) {
      throw new IllegalArgumentException(
          "duration must be at least 10 s: " + DurationText.of(duration));
    }
  }

  /** Whether a run can have strays and clones. */
  static boolean allowsDuplicates(NetworkKind network, int nodes) {
    return network == NetworkKind.PODS && nodes >= 3;
  }

  /**
   * The latency of a call above which the workload slows down. Across regions, a remote client's
   * call takes three round trips even on an idle machine.
   */
  Duration targetLatency() {
    return Duration.ofMillis(network == NetworkKind.REGIONS ? 450 : 25);
  }
}
