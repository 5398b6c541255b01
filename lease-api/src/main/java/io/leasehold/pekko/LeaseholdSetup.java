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
 *
 * <p>Close the provider in {@code registerOnTermination}. If it is closed during coordinated
 * shutdown, it keeps renewing until the system terminates. That wait is limited to the timeouts of
 * the phases {@code before-actor-system-terminate} and {@code actor-system-terminate}, or to the
 * longest TTL if that is shorter. A lease that is still held then is left to expire.
 *
 * <p>A shard's or singleton's lease is released after its actors have stopped.
 *
 * <p>A decision of the split brain resolver keeps its lease for {@code release-after}, and for at
 * least {@code stable-after} plus {@code acquire-lease-delay-for-minority}, so that the other side
 * cannot win too. Every decision needs a quorum of the store, even the winner's next one. The
 * resolver has a reserve of two leases beyond {@code client-max-leases} and quotas, for which a
 * client must be able to open one more session. Otherwise, and on etcd, the lease lasts for {@code
 * release-after} plus {@code heartbeat-interval} after the winner has terminated. On Kubernetes, it
 * lasts another 30 s if the winner exits without a release, because the resolver tries only once.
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
