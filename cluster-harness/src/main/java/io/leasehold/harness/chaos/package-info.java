/**
 * Runs a workload on real processes under injected faults, and checks the recorded history. {@link
 * io.leasehold.harness.chaos.FaultPlan} derives the faults from a seed, {@link
 * io.leasehold.harness.chaos.FaultRunner} injects them, {@link
 * io.leasehold.harness.check.HistoryChecker} checks the history.
 */
@NullMarked
package io.leasehold.harness.chaos;

import org.jspecify.annotations.NullMarked;
