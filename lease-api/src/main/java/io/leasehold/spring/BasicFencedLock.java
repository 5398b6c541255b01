package io.leasehold.spring;

import static io.leasehold.internal.provider.LockGate.FOREVER;

import io.leasehold.LeaseSettings;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A reentrant lock of a {@link BasicLeaseLockRegistry}. Each method has the contract of the same
 * method in {@link FencedLock}. Thread-safe.
 */
public final class BasicFencedLock implements Lock {

  private final LockTable table;
  private final LeaseSettings settings;

  BasicFencedLock(LockTable table, LeaseSettings settings) {
    this.table = table;
    this.settings = settings;
  }

  /** Returns the same lock, acquired with another TTL. */
  BasicFencedLock withTtl(Duration ttl) {
    return settings.ttl().equals(ttl) ? this : new BasicFencedLock(table, settings.withTtl(ttl));
  }

  @Override
  public void lock() {
    boolean unusedTaken = lockUninterruptibly(FOREVER);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    boolean unusedTaken = table.lock(settings, FOREVER);
  }

  @Override
  public boolean tryLock() {
    return lockUninterruptibly(0);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return table.lock(settings, unit.toNanos(time));
  }

  /** Retries after each interrupt, and restores the interrupt status at the end. */
  private boolean lockUninterruptibly(long waitNanos) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return table.lock(settings, waitNanos);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void unlock() {
    table.unlock(settings.name());
  }

  /** Returns whether a thread of this process holds the lock and its lease is still valid. */
  public boolean checkAlive() {
    return fencingToken().isPresent();
  }

  /** Returns the current fencing token; empty unless {@link #checkAlive()}. */
  public OptionalLong fencingToken() {
    return table.fencingToken(settings.name());
  }

  /** Not supported. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("A distributed lock has no conditions");
  }

  @Override
  public String toString() {
    return "FencedLock[" + settings.name() + ", " + settings.owner() + "]";
  }
}
