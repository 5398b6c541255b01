/**
 * Spreads numbered partitions evenly over the live instances of an application, and runs each
 * partition's task on one of them.
 *
 * <pre>{@code
 * Partitions orders =
 *     Partitions.builder(leases, LeaseSettings.of("orders", "pod-7", Duration.ofSeconds(10)), 64)
 *         .start(
 *             context -> {
 *               while (context.checkAlive()) {
 *                 consume(context.partition(), context.fencingToken());
 *               }
 *             });
 * }</pre>
 */
@NullMarked
package io.leasehold.partition;

import org.jspecify.annotations.NullMarked;
