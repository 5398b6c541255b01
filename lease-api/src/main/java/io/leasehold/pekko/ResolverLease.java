package io.leasehold.pekko;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.typesafe.config.Config;
import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;

/**
 * The split brain resolver's lease. It records a decision instead of guarding an actor. It must
 * last for {@code release-after} even if its actor system ends, or the other side of a partition
 * could win as well. It must not last longer, or it would block the next decision.
 *
 * <p>It is normally a timed lease, which has a reserve beyond a client's limits. On etcd and
 * Kubernetes, or if the client may open no further session, it is an ordinary lease without that
 * reserve. That lease lasts for {@code release-after} plus {@code heartbeat-interval} after the
 * winner has terminated.
 *
 * @param releaseAfter how long the resolver keeps the lease after a decision
 * @param otherSideDelay how much later the other side may decide
 */
record ResolverLease(Duration releaseAfter, Duration otherSideDelay) {

  private static final String RESOLVER = "pekko.cluster.split-brain-resolver";
  private static final String PATH = RESOLVER + ".lease-majority";

  /** Returns empty if the named lease is not the resolver's. */
  static Optional<ResolverLease> named(String leaseName, ActorSystem system) {
    Config config = system.settings().config();
    if (!config.hasPath(PATH + ".lease-name")) {
      return Optional.empty(); // pekko-cluster is not on the class path
    }
    String configured = config.getString(PATH + ".lease-name").trim();
    Duration otherSideDelay =
        config
            .getDuration(RESOLVER + ".stable-after")
            .plus(config.getDuration(PATH + ".acquire-lease-delay-for-minority"));
    return leaseName.equals(configured.isEmpty() ? system.name() + "-pekko-sbr" : configured)
        ? Optional.of(
            new ResolverLease(config.getDuration(PATH + ".release-after"), otherSideDelay))
        : Optional.empty();
  }

  /**
   * Acquires or extends a timed lease for one decision. If the returned future fails, as by a
   * timeout, a new grant is released. Otherwise it expires, because Pekko's release for one
   * decision can come after its acquire for the next.
   *
   * @param fallback is acquired if the store rejects the timed lease, which needs a session
   */
  CompletableFuture<Boolean> decide(TimedLease lease, Lease fallback) {
    Duration duration = asTtl(Collections.max(List.of(releaseAfter, otherSideDelay)));
    CompletableFuture<Boolean> won = new CompletableFuture<>();
    var _ =
        lease
            .expireAfter(duration)
            .thenCompose(held -> held ? completedFuture(true) : acquire(lease, duration, won))
            .exceptionallyCompose(failure ->
                Futures.unwrap(failure) instanceof LeaseUnavailableException && !won.isDone()
                    ? acquire(fallback, won)
                    : CompletableFuture.failedFuture(failure))
            .whenComplete((granted, failure) -> {
              if (failure == null) {
                won.complete(granted);
              } else {
                won.completeExceptionally(failure);
              }
            });
    return won;
  }

  private static CompletionStage<Boolean> acquire(
      TimedLease lease, Duration duration, CompletableFuture<Boolean> won) {
    CompletionStage<Boolean> acquired = lease.acquire(duration);
    var _ = won.exceptionallyCompose(_ -> lease.release().thenApply(_ -> false));
    return acquired;
  }

  private static CompletionStage<Boolean> acquire(Lease lease, CompletableFuture<Boolean> won) {
    CompletableFuture<Boolean> acquired = lease.acquire().toCompletableFuture();
    var _ = won.whenComplete((_, _) -> acquired.cancel(false));
    return acquired;
  }

  /**
   * For a store without timed leases. Sets the TTL so that the lease outlasts a close or crash by
   * {@code release-after}. Makes the owner unique, so that a restarted system does not share a
   * grant that is about to be released.
   */
  LeaseSettings adjust(LeaseSettings settings, long systemUid) {
    Duration interval = settings.renewalInterval();
    Duration ttl = Collections.max(List.of(releaseAfter.plus(interval), interval.multipliedBy(3)));
    return settings
        .withOwner(settings.owner() + "#" + Long.toHexString(systemUid))
        .withTtl(asTtl(ttl))
        .withRenewalInterval(interval);
  }

  private static Duration asTtl(Duration wanted) {
    return Collections.max(
        List.of(LeaseLimits.TTL_MIN, Collections.min(List.of(wanted, LeaseLimits.TTL_MAX))));
  }

  /** Schedules the release on the JDK's timer, since the actor system's scheduler has stopped. */
  void releaseLater(Lease lease) {
    var _ =
        CompletableFuture.supplyAsync(lease::release, Threads.after(releaseAfter, "lease-release"));
  }
}
