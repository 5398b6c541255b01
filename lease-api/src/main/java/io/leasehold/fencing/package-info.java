/**
 * Resources that enforce fencing tokens. A holder can pause between {@link
 * io.leasehold.Lease#checkAlive()} and a write, and then write after its successor. A resource that
 * has seen the successor's greater token rejects that write.
 *
 * <p>The comparison and the write must be atomic, since a process can also pause between them. Use
 * {@link io.leasehold.fencing.FencingGate} for a resource served by one process, {@link
 * io.leasehold.fencing.FencedFile} for a file, and {@link io.leasehold.fencing.FencingTable} for
 * database transactions. A single-row update can keep the token in the row:
 *
 * <pre>{@code
 * update account set balance = ?, fencing_token = ? where id = ? and fencing_token <= ?
 * }</pre>
 *
 * <p>An update count of zero means that the write was rejected. Object stores with conditional
 * writes support the same pattern.
 *
 * <p>A token belongs to one lease, so a resource guarded by several leases needs a gate for each.
 */
@NullMarked
package io.leasehold.fencing;

import org.jspecify.annotations.NullMarked;
