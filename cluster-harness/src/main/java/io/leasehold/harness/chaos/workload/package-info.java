/**
 * The workload inside each node of a chaos run: clients that acquire, hold and release leases, and
 * a recorder that timestamps their events with the node's clock. The harness controls it with a
 * line protocol on standard input and output.
 */
@NullMarked
package io.leasehold.harness.chaos.workload;

import org.jspecify.annotations.NullMarked;
