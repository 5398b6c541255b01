/**
 * The state machine of each lease (acquire, queue, grant, deadline, loss), watches and timed
 * leases. {@code LeaseClient} assembles them.
 */
@NullMarked
package io.leasehold.raft.internal.lease;

import org.jspecify.annotations.NullMarked;
