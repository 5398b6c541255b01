/**
 * A deterministic simulation of a cluster on one thread and in virtual time, for testing the lease
 * client. Several replicas run the real state machine under elections, lost and duplicated entries,
 * clock drift, process pauses and network delays. One seed determines every step, so runs are
 * reproducible.
 *
 * <p>{@link io.leasehold.store.core.LeaseMachine} and the code in {@code io.leasehold.raft} are
 * real. The disk, the network and Raft are simulated; {@link
 * io.leasehold.raft.simulation.SimulatedLog} models only Raft's guarantees.
 */
@NullMarked
package io.leasehold.raft.simulation;

import org.jspecify.annotations.NullMarked;
