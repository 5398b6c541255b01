/**
 * Runs a workload on real processes under injected faults, and checks the recorded history. {@link
 * io.leasehold.harness.chaos.FaultPlan} derives the faults from a seed, {@link
 * io.leasehold.harness.chaos.FaultRunner} injects them, {@link
 * io.leasehold.harness.check.HistoryChecker} checks the history.
 *
 * <p>As root, partitions use network namespaces and iptables where available. Otherwise, and with a
 * balancer, they use TCP relays on loopback. Half of the blocked consoles are the leader's. The
 * large session is set up once, within three minutes after the warm-up. The warm-up is recorded and
 * checked too.
 *
 * <p>The pause after a burst lasts 18 to 21 s, plus three times as long as the nodes needed to
 * become ready, so a slow machine gets fewer bursts. A serial fault starts 9 s after all nodes are
 * ready and have caught up. The serial schedule never stops all nodes, and completes its last fault
 * even beyond the run's duration.
 */
@NullMarked
package io.leasehold.harness.chaos;

import org.jspecify.annotations.NullMarked;
