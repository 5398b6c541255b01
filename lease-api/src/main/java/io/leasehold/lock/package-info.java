/**
 * Blocking access to a lease, as a {@link java.util.concurrent.locks.Lock} or a try-with-resources
 * {@link io.leasehold.lock.LeaseScope}.
 *
 * <pre>{@code
 * LeaseLock lock = new LeaseLock(leases.lease(settings)); // one for the lease, shared by all threads
 * FencedFile report = new FencedFile(path);
 *
 * lock.lock();
 * try {
 *   report.write(lock.fencingToken(), data);
 * } finally {
 *   lock.unlock(); // throws LockLostException if the lease did not last until here
 * }
 * }</pre>
 *
 * <p>Unlike a local lock, a lease can be lost inside the critical section. See {@link
 * io.leasehold.Lease#checkAlive()} and {@link io.leasehold.fencing}.
 */
@NullMarked
package io.leasehold.lock;

import org.jspecify.annotations.NullMarked;
