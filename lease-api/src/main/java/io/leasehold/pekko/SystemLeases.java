package io.leasehold.pekko;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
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
 * What one actor system has of the application's leases. Its coordinated shutdown waits for the
 * releases that Pekko has asked for, and what is still held when it has ended is released. Safe for
 * many threads.
 */
final class SystemLeases implements Extension {

  private static final Id ID = new Id();

  private final LeaseProvider leases;
  private final Set<PekkoLease> used = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private SystemLeases(LeaseProvider leases) {
    this.leases = leases;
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
      // Reclaim only shortens a restart. Without it, the new process waits for the TTL.
      return leases.lease(settings.withReclaim(false));
    }
  }

  /** A lease is about to be acquired. */
  void use(PekkoLease lease) {
    used.add(lease);
  }

  /**
   * Neither a cluster singleton nor a shard waits for its own release: a process that ends then
   * would leave the next owner waiting for the time to live.
   */
  private CompletionStage<Done> awaitReleases() {
    return CompletableFuture.allOf(
            used.stream()
                .map(lease -> lease.lastRelease().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .handle((released, failure) -> Done.getInstance());
  }

  /** The provider may live on, and would renew for ever what no actor has any more. */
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
        leases.beforeClose(
            () -> {
              // The application's termination callback may close the provider before ours runs.
              if (system.provider().terminationFuture().isCompleted()) {
                end();
              }
              return awaitActors(shutdown);
            });
    var unused = ended.thenRun(beforeClose::close);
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
              .orElseThrow(
                  () ->
                      new ConfigurationException(
                          "Create the ActorSystem with LeaseholdSetup.of(leases), which says whose"
                              + " leases Pekko is to use"));
      SystemLeases made = new SystemLeases(leases);
      made.register(system);
      return made;
    }
  }
}
