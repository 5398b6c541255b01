/**
 * Locks built on leases: a {@link java.util.concurrent.locks.Lock}, a try-with-resources {@link
 * io.leasehold.lock.LeaseScope} of one or more names, a {@link io.leasehold.lock.LeaseSemaphore}
 * and a {@link io.leasehold.lock.ReadWriteLease}.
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
 *
 * <p>The semaphore, the read-write lease and {@code acquireAll} run their steps on the provider's
 * callback executor. If you supply one with a fixed number of threads, use their asynchronous forms
 * inside callbacks.
 */
@NullMarked
package io.leasehold.lock;

import org.jspecify.annotations.NullMarked;
