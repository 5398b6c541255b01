package io.leasehold.testing;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Forwards only the abstract methods, and so offers no timed leases. */
public class ForwardingProvider implements LeaseProvider {

  private final LeaseProvider leases;

  public ForwardingProvider(LeaseProvider leases) {
    this.leases = leases;
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    return leases.lease(settings);
  }

  @Override
  public LeaseInspector inspector() {
    return leases.inspector();
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return leases.beforeClose(stop);
  }

  @Override
  public void close() {
    leases.close();
  }
}
