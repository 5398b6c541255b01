package io.leasehold.spring;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import java.time.Duration;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * A registry whose locks are leases: each excludes the threads of this process, as a {@code
 * ReentrantLock} does, and every other process, as a lease does. Safe for many threads.
 *
 * <p>Requires Spring Integration 7. On version 6, use {@link BasicLeaseLockRegistry}.
 *
 * <p>Of two registries on one provider with the same name and owner in their settings either could
 * take what the other one holds, for to the provider they are one holder: have one of them, or give
 * them different owners.
 */
public final class LeaseLockRegistry
    implements RenewableLockRegistry<DistributedLock>, ExpirableLockRegistry<DistributedLock> {

  final LockTable table;

  /**
   * @param leases who is not closed with this registry
   * @param settings of the lease of each lock, whose name is this name with the lock's key after
   *     it. An acquire is tried as often as the lock's methods say, whatever {@link
   *     LeaseSettings#acquireRetries()} is
   */
  public LeaseLockRegistry(LeaseProvider leases, LeaseSettings settings) {
    this.table = new LockTable(leases, settings);
  }

  /**
   * Returns the lock of a key; nothing is sent.
   *
   * @param lockKey a string
   * @throws InvalidLeaseArgumentException if it is no string, or cannot be part of a lease's name
   */
  @Override
  public FencedLock obtain(Object lockKey) {
    return new FencedLock(new BasicFencedLock(table, table.settingsOf(lockKey)));
  }

  /**
   * Asks the store whether the lock is still held. That need not be done to keep it: a lease renews
   * itself.
   *
   * @throws IllegalMonitorStateException if this thread does not hold the lock
   * @throws IllegalStateException if the lock has been lost
   * @throws org.springframework.dao.DataAccessResourceFailureException if the store did not answer;
   *     the lock may still be held, see {@link FencedLock#checkAlive()}
   */
  @Override
  public void renewLock(Object lockKey) {
    table.confirm(lockKey);
  }

  /**
   * The same as {@link #renewLock(Object)}: a lock that is held keeps the ttl it was taken with,
   * and is held for as long as its holder lives.
   */
  @Override
  public void renewLock(Object lockKey, Duration ttl) {
    renewLock(lockKey);
  }

  /** Does nothing: a lock that is neither held nor waited for leaves nothing behind. */
  @Override
  public void expireUnusedOlderThan(long age) {}

  @Override
  public String toString() {
    return "LeaseLockRegistry[" + table + "]";
  }
}
