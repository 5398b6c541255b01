/**
 * Runs a task on one node of a cluster at a time, with any {@link io.leasehold.LeaseProvider}.
 *
 * <pre>{@code
 * Singleton poller =
 *     Singleton.builder(leases, LeaseSettings.of("poller", "n1", Duration.ofSeconds(10)))
 *         .start(
 *             context -> {
 *               while (context.checkAlive()) { // local: no network, no lock
 *                 poll(context.fencingToken());
 *               }
 *             });
 * }</pre>
 *
 * <h2>Design</h2>
 *
 * <p>Each layer contains one instance of the next at a time:
 *
 * <ol>
 *   <li>A {@code Candidacy} lasts from {@code start()} until the stop has completed. It competes
 *       for the lease.
 *   <li>A {@code Tenure} is one grant of the lease, with one fencing token.
 *   <li>A {@code JobLoop}, which only a job has, follows the record and the schedule.
 *   <li>A {@code TaskRun} is one call of the application's task, and its context.
 * </ol>
 *
 * <p>docs/internals/architecture.md says what each cause of a stop does to them.
 */
@NullMarked
package io.leasehold.singleton;

import org.jspecify.annotations.NullMarked;
