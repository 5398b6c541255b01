package io.leasehold.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import java.time.Duration;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * The lock registry for Spring Integration 6. It behaves like {@link LeaseLockRegistry}, which
 * requires version 7, but has no TTL per lock. It also runs on version 7. Thread-safe.
 */
@SuppressWarnings({"rawtypes", "unchecked"}) // In version 6, type arguments would break reflection.
public final class BasicLeaseLockRegistry implements RenewableLockRegistry, ExpirableLockRegistry {

  private final LockTable table;

  /**
   * @param leases the provider; the caller closes it
   * @param settings the settings of each lock's lease; the lock's key is appended to the name
   */
  public BasicLeaseLockRegistry(LeaseProvider leases, LeaseSettings settings) {
    this(leases, settings, false);
  }

  /** See {@link LeaseLockRegistry#LeaseLockRegistry(LeaseProvider, LeaseSettings, boolean)}. */
  public BasicLeaseLockRegistry(
      LeaseProvider leases, LeaseSettings settings, boolean allowInTransaction) {
    this.table = new LockTable(leases, settings, allowInTransaction);
  }

  /** See {@link LeaseLockRegistry#obtain}. */
  @Override
  public BasicFencedLock obtain(Object lockKey) {
    return new BasicFencedLock(table, table.settingsOf(lockKey));
  }

  /** See {@link LeaseLockRegistry#renewLock(Object)}. */
  @Override
  public void renewLock(Object lockKey) {
    table.confirm(lockKey);
  }

  /** Same as {@link #renewLock(Object)}: a held lock keeps its TTL. */
  @Override
  public void renewLock(Object lockKey, Duration ttl) {
    renewLock(lockKey);
  }

  /** Does nothing, because unused locks keep no state. */
  @Override
  public void expireUnusedOlderThan(long age) {}

  @Override
  public String toString() {
    return "BasicLeaseLockRegistry[" + table + "]";
  }
}
