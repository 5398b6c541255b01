package io.leasehold.testing;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A user's decorator: it forwards the abstract methods, and no default method. */
public class ForwardingLease implements Lease {

  private final Lease lease;

  public ForwardingLease(Lease lease) {
    this.lease = lease;
  }

  @Override
  public LeaseSettings settings() {
    return lease.settings();
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    return lease.acquire();
  }

  @Override
  public CompletionStage<Boolean> acquire(Duration maxWait) {
    return lease.acquire(maxWait);
  }

  @Override
  public CompletionStage<Void> release() {
    return lease.release();
  }

  @Override
  public boolean checkAlive() {
    return lease.checkAlive();
  }

  @Override
  public Duration remaining() {
    return lease.remaining();
  }

  @Override
  public OptionalLong fencingToken() {
    return lease.fencingToken();
  }

  @Override
  public Subscription onLost(Consumer<LeaseLost> handler) {
    return lease.onLost(handler);
  }
}
