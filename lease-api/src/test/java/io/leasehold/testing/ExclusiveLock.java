package io.leasehold.testing;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.lock.LeaseLock;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** The ways to lock "account" exclusively with the package {@code io.leasehold.lock}. */
public enum ExclusiveLock {
  SCOPE,
  TRY_SCOPE,
  SEVERAL_NAMES,
  ASYNC_SCOPE,
  LOCK,
  LOCK_INTERRUPTIBLY,
  TRY_LOCK,
  TIMED_TRY_LOCK,
  ONLY_PERMIT,
  WRITE_LEASE;

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final LeaseSettings SETTINGS = LeaseSettings.of("account", "a", MINUTE);

  /** Runs work under the lock. The forms that do not wait are repeated until they succeed. */
  public void run(LeaseProvider leases, Runnable work) {
    try (var _ = lock(leases)) {
      work.run();
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  private interface Unlock extends AutoCloseable {
    @Override
    void close();
  }

  private Unlock lock(LeaseProvider leases) throws InterruptedException, TimeoutException {
    return switch (this) {
      case SCOPE -> LeaseScope.acquire(leases, "account", MINUTE, MINUTE)::close;
      case TRY_SCOPE -> {
        var scope = LeaseScope.tryAcquire(leases, "account", MINUTE);
        while (scope.isEmpty()) {
          scope = LeaseScope.tryAcquire(leases, "account", MINUTE);
        }
        yield scope.get()::close;
      }
      case SEVERAL_NAMES ->
          LeaseScope.acquireAll(leases, List.of("account", "b"), MINUTE, MINUTE)::close;
      case ASYNC_SCOPE ->
          LeaseScope.acquireAllAsync(leases, List.of("account"), MINUTE, MINUTE)
                  .toCompletableFuture()
                  .join()
              ::close;
      case ONLY_PERMIT -> LeaseSemaphore.of(leases, SETTINGS, 1).acquire(MINUTE)::close;
      case WRITE_LEASE -> ReadWriteLease.of(leases, SETTINGS).acquireWrite(MINUTE)::close;
      case LOCK, LOCK_INTERRUPTIBLY, TRY_LOCK, TIMED_TRY_LOCK -> {
        LeaseLock lock = new LeaseLock(leases.lease(SETTINGS));
        switch (this) {
          case LOCK -> lock.lock();
          case LOCK_INTERRUPTIBLY -> lock.lockInterruptibly();
          default -> {
            while (!(this == TRY_LOCK ? lock.tryLock() : lock.tryLock(1, MINUTES))) {
              Thread.onSpinWait();
            }
          }
        }
        yield lock::unlock;
      }
    };
  }
}
