package io.leasehold.pekko;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Tracks one actor system's leases. Coordinated shutdown waits for pending releases, and leases
 * still held at termination are released. Thread-safe.
 */
final class SystemLeases implements Extension {

  private static final Id ID = new Id();

  private final LeaseProvider leases;
  private final Singletons singletons;
  private final Set<PekkoLease> used = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private SystemLeases(LeaseProvider leases, Singletons singletons) {
    this.leases = leases;
    this.singletons = singletons;
  }

  static SystemLeases of(ActorSystem system) {
    return ID.get(system);
  }

  Lease lease(LeaseSettings settings) {
    try {
      return leases.lease(settings);
    } catch (InvalidLeaseArgumentException rejected) {
      if (!rejected.field().equals("reclaim")) {
        throw rejected;
      }
      // The store does not support reclaim, so turn it off. The only cost is that a restarted
      // process waits for the TTL.
      return leases.lease(settings.withReclaim(false));
    }
  }

  Optional<TimedLease> timedLease(String name, String owner) {
    return leases.timedLease(name, owner);
  }

  Singletons singletons() {
    return singletons;
  }

  /** Registers a lease before it is acquired. */
  void use(PekkoLease lease) {
    used.add(lease);
  }

  /**
   * Cluster singletons and shards do not wait for their releases. If the process exited first, the
   * next owner would have to wait for expiry.
   */
  private CompletionStage<Done> awaitReleases() {
    return CompletableFuture.allOf(
            used.stream()
                .map(lease -> lease.lastRelease().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> Done.getInstance());
  }

  /** Releases the remaining leases, which a provider that stays open would renew forever. */
  private synchronized void end() {
    if (!ended.isDone()) {
      used.forEach(PekkoLease::end);
      ended.complete(null);
    }
  }

  /**
   * Keeps a provider that is closed during coordinated shutdown renewing until the actors have
   * stopped. The wait is bounded because the shutdown may itself be waiting for the provider.
   * Leases that are still held afterwards are left to expire.
   */
  private CompletionStage<Void> awaitActors(CoordinatedShutdown shutdown) {
    if (shutdown.getShutdownReason().isEmpty()
        || used.stream().noneMatch(PekkoLease::guardsActors)) {
      return completedFuture(null);
    }
    long limitMillis =
        shutdown.timeout(CoordinatedShutdown.PhaseBeforeActorSystemTerminate()).toMillis()
            + shutdown.timeout(CoordinatedShutdown.PhaseActorSystemTerminate()).toMillis();
    return ended.copy().completeOnTimeout(null, limitMillis, TimeUnit.MILLISECONDS);
  }

  private void register(ExtendedActorSystem system) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
        "await-lease-releases",
        this::awaitReleases);
    system.registerOnTermination(this::end);
    Subscription beforeClose =
        leases.beforeClose(() -> {
          // Release the leases here too, since the application's termination callback may close
          // the provider before this class's callback runs.
          if (system.provider().terminationFuture().isCompleted()) {
            end();
          }
          return awaitActors(shutdown);
        });
    var _ = ended.thenRun(beforeClose::close);
  }

  private static final class Id extends AbstractExtensionId<SystemLeases> {

    @Override
    public SystemLeases createExtension(ExtendedActorSystem system) {
      LeaseProvider leases =
          system
              .settings()
              .setup()
              .get(LeaseholdSetup.class)
              .map(LeaseholdSetup::leases)
              .orElseThrow(() ->
                  new ConfigurationException(
                      "No lease provider is configured; create the ActorSystem with"
                          + " LeaseholdSetup.of(leases)"));
      SystemLeases made = new SystemLeases(leases, new Singletons(system));
      made.register(system);
      return made;
    }
  }
}
