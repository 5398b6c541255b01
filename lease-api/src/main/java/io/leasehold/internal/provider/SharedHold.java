package io.leasehold.internal.provider;

import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The state shared by a provider's handles for one lease name and owner. The methods match those of
 * {@link io.leasehold.Lease} and receive validated arguments. Thread-safe.
 */
public interface SharedHold {

  /** As {@link io.leasehold.Lease#acquire(Duration)}, with the settings of the handle. */
  CompletionStage<Boolean> acquire(LeaseSettings settings, Duration maxWait);

  CompletionStage<Void> release();

  /** As {@link io.leasehold.Lease#checkAlive()}. */
  boolean isAlive();

  Duration remaining();

  /** As {@link io.leasehold.Lease#fencingToken()}. */
  OptionalLong token();

  Subscription onLost(Consumer<LeaseLost> handler);

  /** Sets whether closing the provider releases the grant, instead of leaving it to expire. */
  void setReleasesOnClose(boolean releases);
}
