package io.leasehold.spring;

import static java.util.Objects.requireNonNull;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.text.Quoted;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The locks of one registry, independent of the Spring Integration version. Thread-safe. */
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
      if (!allowInTransaction && !local.isHeldByThisThread() && isInWritingTransaction()) {
        throw transactionIsOpen(settings.name());
      }
      taken = local.take(leases, settings, waitNanos);
      return taken;
    } finally {
      if (!taken) {
        leave(settings.name());
      }
    }
  }

  /**
   * A transaction still counts as active in an after-commit listener, but its synchronization has
   * ended by then.
   */
  private static boolean isInWritingTransaction() {
    return TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
  }

  /** Deferring the unlock to the commit instead could deadlock with the transaction's row locks. */
  private static IllegalStateException transactionIsOpen(String name) {
    return new IllegalStateException(
        "A lock inside a writing transaction is released before the commit, so the next holder could overwrite the update: %s; take the lock around the transaction, outside @Transactional, or after it in a @TransactionalEventListener. If the lock guards none of the transaction's data, set leasehold.locks.allow-in-transaction=true, or pass allowInTransaction to the registry's constructor (docs/spring.md, Lock registry)"
            .formatted(Quoted.text(name)));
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
    locals.computeIfPresent(name, (key, local) -> --local.users == 0 ? null : local);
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
