package io.leasehold.lock;

import io.leasehold.Lease;
import java.util.List;

/**
 * One permit of a {@link LeaseSemaphore}. Thread-safe.
 *
 * <p>Its {@linkplain #fencingToken() token} orders the holders of one {@linkplain #slot() slot}
 * only, so fence each slot's resource separately.
 */
public final class Permit extends HeldLease {

  private final Lease lease;
  private final int slot;

  Permit(Lease lease, int slot) {
    super(List.of(lease));
    this.lease = lease;
    this.slot = slot;
  }

  /** Returns a number from 0 to the permit count minus 1 that no other live permit has. */
  public int slot() {
    return slot;
  }

  /** Returns the slot's lease, for code that takes a {@link Lease}. Do not acquire it again. */
  public Lease lease() {
    return lease;
  }
}
