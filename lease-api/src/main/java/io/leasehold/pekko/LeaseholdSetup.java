package io.leasehold.pekko;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseProvider;
import org.apache.pekko.actor.setup.Setup;

/**
 * Supplies a lease provider to an actor system at creation. The system does not close the provider.
 * Immutable.
 *
 * <pre>{@code
 * ActorSystem.create("shop", BootstrapSetup.create(config).and(LeaseholdSetup.of(leases)));
 * }</pre>
 */
public final class LeaseholdSetup extends Setup {

  private final LeaseProvider leases;

  private LeaseholdSetup(LeaseProvider leases) {
    this.leases = leases;
  }

  /**
   * Returns a setup that backs Pekko's leases with the given provider.
   *
   * @param leases this node's provider, which must stay open until the actor system terminates
   */
  public static LeaseholdSetup of(LeaseProvider leases) {
    return new LeaseholdSetup(requireNonNull(leases, "leases"));
  }

  LeaseProvider leases() {
    return leases;
  }
}
