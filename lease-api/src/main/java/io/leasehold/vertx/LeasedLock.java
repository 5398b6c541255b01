package io.leasehold.vertx;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.provider.ReleaseAfterWork;
import io.vertx.core.shareddata.Lock;
import java.util.function.Consumer;

/** An acquired lock, valid for one grant. Thread-safe. */
public final class LeasedLock implements Lock {

  private final Lease lease;
  private final long fencingToken;

  LeasedLock(Lease lease, long fencingToken) {
    this.lease = lease;
    this.fencingToken = fencingToken;
    Lockable.reportHeld(lease);
  }

  /**
   * Releases the lock without waiting for the response. Does nothing if it is already released or
   * lost. An unconfirmed release is logged, and {@linkplain Lease#release() retried in the
   * background}.
   */
  @Override
  public void release() {
    var _ = ReleaseAfterWork.start(lease).ended();
  }

  /** Returns whether the lock is still held; see {@link Lease#checkAlive()}. */
  public boolean checkAlive() {
    return lease.checkAlive();
  }

  /** Returns the grant's fencing token, even after a release or loss. */
  public long fencingToken() {
    return fencingToken;
  }

  /** Registers a handler for the loss of the lock; see {@link Lease#onLost}. */
  public Subscription onLost(Consumer<LeaseLost> handler) {
    return lease.onLost(handler);
  }
}
