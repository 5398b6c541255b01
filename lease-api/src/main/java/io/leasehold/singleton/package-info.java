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
 *   <li>A <em>start</em> lasts from {@code start()} until the stop has completed. Its {@code
 *       Candidacy} competes for the lease.
 *   <li>A <em>grant</em> is one holding of the lease, with one fencing token. Its {@code TaskRun}
 *       is the context of the task, or of a job's {@code JobLoop}.
 *   <li>A <em>tick</em>, which only a job has, is one scheduled time. A {@code TickRun} for each
 *       attempt enforces the timeout, and gives the task a separate context.
 *   <li>A <em>thread</em> from {@code TaskThreads} calls a blocking task once. An asynchronous task
 *       has none.
 * </ol>
 *
 * <p>A stop waits for three things, in this order:
 *
 * <ol>
 *   <li>The task, for up to the {@code shutdownGrace}. A tick stays alive, and any other task is
 *       cancelled without an interrupt. Internally the state stays {@code RUNNING}.
 *   <li>The interrupted task, without a limit, in {@code STOPPING}. After a TTL, the task is
 *       reported as stuck.
 *   <li>The release, for about two TTLs at most, in {@code RELEASING}.
 * </ol>
 *
 * <p>{@code close()}, a closing provider and Spring each limit their own wait for this sequence.
 * None of them releases the lease of a task that is still running.
 */
@NullMarked
package io.leasehold.singleton;

import org.jspecify.annotations.NullMarked;
