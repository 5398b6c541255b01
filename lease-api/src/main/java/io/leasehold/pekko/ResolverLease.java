package io.leasehold.pekko;

import com.typesafe.config.Config;
import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;

/**
 * The split brain resolver's lease. It records a decision instead of guarding an actor, so it must
 * outlive its actor system: otherwise the other side of a partition could win as well.
 *
 * @param releaseAfter how long the resolver keeps the lease after a decision
 */
record ResolverLease(Duration releaseAfter) {

  private static final String PATH = "pekko.cluster.split-brain-resolver.lease-majority";

  /** Returns empty if the named lease is not the resolver's. */
  static Optional<ResolverLease> named(String leaseName, ActorSystem system) {
    Config config = system.settings().config();
    if (!config.hasPath(PATH + ".lease-name")) {
      return Optional.empty(); // pekko-cluster is not on the class path
    }
    String configured = config.getString(PATH + ".lease-name").trim();
    return leaseName.equals(configured.isEmpty() ? system.name() + "-pekko-sbr" : configured)
        ? Optional.of(new ResolverLease(config.getDuration(PATH + ".release-after")))
        : Optional.empty();
  }

  /**
   * Raises the TTL so that the lease outlasts a close or crash by {@code release-after}. Makes the
   * owner unique, so that a restarted system does not share a grant that is about to be released.
   */
  LeaseSettings adjust(LeaseSettings settings, long systemUid) {
    Duration needed = releaseAfter.plus(settings.renewalInterval());
    Duration ttl =
        Collections.max(
            List.of(settings.ttl(), Collections.min(List.of(needed, LeaseLimits.TTL_MAX))));
    return settings
        .withOwner(settings.owner() + "#" + Long.toHexString(systemUid))
        .withTtl(ttl)
        .withRenewalInterval(settings.renewalInterval());
  }

  /** Schedules the release on the JDK's timer, since the actor system's scheduler has stopped. */
  void releaseLater(Lease lease) {
    var unused =
        CompletableFuture.supplyAsync(
            lease::release,
            CompletableFuture.delayedExecutor(releaseAfter.toMillis(), TimeUnit.MILLISECONDS));
  }
}
