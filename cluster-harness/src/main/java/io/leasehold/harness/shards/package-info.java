/**
 * A worked example in which one coordinator allocates shards to regions, the components that host
 * them. It runs on any {@link io.leasehold.LeaseProvider}.
 *
 * <ol>
 *   <li>{@code ShardNode} competes for the coordinator's lease with a {@link
 *       io.leasehold.singleton.Singleton}. Until the grant, {@code ShardCoordinator} buffers
 *       requests.
 *   <li>A new coordinator sends its fencing token to every region. Each {@code ShardRegion} reports
 *       its shards, and rejects smaller tokens from then on. An allocation by the previous
 *       coordinator is therefore either in the report or never takes effect.
 *   <li>The coordinator then serves requests. It calls {@code checkAlive()} before each allocation,
 *       and stops when that returns false or its task is cancelled. Pending requests are rejected,
 *       and must be retried on the next coordinator.
 *   <li>Each region holds its own lease. An unresponsive region keeps its shards until that lease
 *       is free, because only then has it certainly stopped. For the same reason, a new coordinator
 *       serves only after every region has responded or its lease is free.
 *   <li>An allocation names one incarnation of a region by its lease's token, so a later
 *       incarnation rejects a delayed allocation.
 * </ol>
 *
 * <p>{@code ShardMain} runs a node as a process, and logs events for tests to check.
 */
@NullMarked
package io.leasehold.harness.shards;

import org.jspecify.annotations.NullMarked;
