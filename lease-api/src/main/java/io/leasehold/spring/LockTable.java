package io.leasehold.spring;

import static java.util.Objects.requireNonNull;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.TransactionCheck;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/** The locks of one registry. Thread-safe. */
final class LockTable {

  private final LeaseProvider leases;
  private final LeaseSettings template;
  private final boolean allowInTransaction;

  /** Locks that a thread holds or waits for, by lease name. */
  final ConcurrentHashMap<String, LocalLock> locals = new ConcurrentHashMap<>();

  LockTable(LeaseProvider leases, LeaseSettings settings, boolean allowInTransaction) {
    this.leases = requireNonNull(leases, "leases");
    this.template = requireNonNull(settings, "settings").withAcquireRetries(1);
    this.allowInTransaction = allowInTransaction;
  }

  LeaseSettings settingsOf(Object lockKey) {
    return template.withName(nameOf(lockKey));
  }

  boolean lock(LeaseSettings settings, long waitNanos) throws InterruptedException {
    LocalLock local = enter(settings.name());
    boolean taken = false;
    try {
      if (!allowInTransaction && !local.isHeldByThisThread()) {
        TransactionCheck.beforeLocking(leases, settings.name());
      }
      taken = local.take(leases, settings, waitNanos);
      return taken;
    } finally {
      if (!taken) {
        leave(settings.name());
      }
    }
  }

  void unlock(String name) {
    LocalLock local = heldByThisThread(name);
    try {
      local.unlock();
    } finally {
      leave(name);
    }
  }

  void confirm(Object lockKey) {
    heldByThisThread(nameOf(lockKey)).confirm();
  }

  OptionalLong fencingToken(String name) {
    LocalLock local = locals.get(name);
    return local == null ? OptionalLong.empty() : local.fencingToken();
  }

  private LocalLock enter(String name) {
    return locals.compute(
        name,
        (key, present) -> {
          LocalLock local = present == null ? new LocalLock(key) : present;
          local.users++;
          return local;
        });
  }

  private void leave(String name) {
    locals.computeIfPresent(name, (_, local) -> --local.users == 0 ? null : local);
  }

  private LocalLock heldByThisThread(String name) {
    LocalLock local = locals.get(name);
    if (local == null || !local.isHeldByThisThread()) {
      throw new IllegalMonitorStateException("Lock '" + name + "' is not held by this thread");
    }
    return local;
  }

  private String nameOf(Object lockKey) {
    if (lockKey instanceof String key) {
      return template.name() + key;
    }
    throw new InvalidLeaseArgumentException("lockKey", "must be a string: " + lockKey);
  }

  @Override
  public String toString() {
    return template.name() + ", " + template.owner();
  }
}
