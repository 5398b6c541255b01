package io.leasehold.harness.shards;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Strand;
import io.leasehold.singleton.AsyncSingletonTask;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node of the example. Runs a region, and either coordinates or forwards requests to the node
 * that holds the coordinator's lease. All work runs on one strand without blocking. Thread-safe.
 */
final class ShardNode implements AutoCloseable {

  private final String id;
  private final ShardSettings settings;
  private final LeaseProvider leases;
  private final Timer timer;
  private final Peers peers;
  private final ShardLog log;
  private final RandomGenerator random;
  private final Strand strand = new Strand();

  private ShardCoordinator coordinator;
  private @Nullable ShardRegion region;
  private @Nullable String leader;

  /** Run in this order on close. */
  private final List<Runnable> closeActions = new ArrayList<>();

  private ShardNode(
      String id,
      ShardSettings settings,
      LeaseProvider leases,
      Timer timer,
      Peers peers,
      ShardLog log,
      RandomGenerator random) {
    this.id = id;
    this.settings = settings;
    this.leases = leases;
    this.timer = timer;
    this.peers = peers;
    this.log = log;
    this.random = random;
    this.coordinator = newCoordinator();
  }

  /**
   * Starts competing for the region's and the coordinator's leases.
   *
   * @param id one of the nodes in {@code settings}
   * @param leases the provider, which the caller must close after closing this node
   */
  static ShardNode start(
      String id,
      ShardSettings settings,
      LeaseProvider leases,
      Timer timer,
      Peers peers,
      ShardLog log,
      RandomGenerator random) {
    ShardNode node = new ShardNode(id, settings, leases, timer, peers, log, random);
    node.compete();
    return node;
  }

  private void compete() {
    Singleton hosting = singleton(settings.regionLease(id), this::host);
    Singleton coordination = singleton(settings.coordinatorLease(id), this::coordinate);
    Subscription leaders = coordination.observe(event -> strand.execute(() -> observed(event)));
    closeActions.addAll(List.of(leaders::close, coordination::close, hosting::close));
  }

  private Singleton singleton(LeaseSettings lease, AsyncSingletonTask task) {
    return Singleton.builder(leases, lease)
        .retryInterval(settings.interval())
        .timer(timer)
        .random(random)
        .startAsync(task);
  }

  private ShardCoordinator newCoordinator() {
    RegionPoller poller = new RegionPoller(settings, peers, leases.inspector(), timer, strand);
    return new ShardCoordinator(peers, poller, strand, log);
  }

  // --- for clients and other nodes

  /** Requests a shard's allocation from the local or remote coordinator. */
  CompletionStage<Allocation> request(String shard) {
    ShardRequest request = ShardRequest.of(shard);
    strand.execute(() ->
        remoteCoordinator().ifPresentOrElse(to -> forward(request, to), () -> receive(request)));
    return request.response().minimalCompletionStage();
  }

  /** Returns the coordinator's node; empty if it is this node or is unknown. */
  private Optional<String> remoteCoordinator() {
    return coordinator.hasBegun()
        ? Optional.empty()
        : Optional.ofNullable(leader).filter(node -> !node.equals(id));
  }

  private void receive(ShardRequest request) {
    coordinator.receive(request);
  }

  private void forward(ShardRequest request, String to) {
    peers
        .request(to, request.shard())
        .whenComplete((allocation, failure) -> {
          if (allocation != null) {
            request.grant(allocation);
          } else {
            request.reject(
                to + " rejected the request: " + RequestRejectedException.reason(failure));
          }
        });
  }

  /** Handles a request that another node forwarded. It is never forwarded again. */
  CompletionStage<Allocation> requestHere(String shard) {
    ShardRequest request = ShardRequest.of(shard);
    strand.execute(() ->
        remoteCoordinator().ifPresentOrElse(to -> reject(request, to), () -> receive(request)));
    return request.response().minimalCompletionStage();
  }

  private static void reject(ShardRequest request, String coordinator) {
    request.reject(coordinator + " is the coordinator; retry");
  }

  /** Reports the local region's shards to a coordinator. */
  CompletionStage<RegionReport> takeOver(long token) {
    return onStrand(() -> region == null ? RegionReport.gone(id) : region.takeOver(token));
  }

  /** Passes an allocation to the local region. */
  CompletionStage<Verdict> accept(Allocation allocation) {
    return onStrand(() -> region == null ? Verdict.GONE : region.accept(allocation));
  }

  /** Logs the roles whose leases this node considers valid. */
  void logRoles() {
    strand.execute(() -> {
      coordinator.logRoles();
      if (region != null) {
        region.logRoles();
      }
    });
  }

  private <T> CompletionStage<T> onStrand(Supplier<T> task) {
    CompletableFuture<T> done = new CompletableFuture<>();
    strand.execute(() -> done.complete(task.get()));
    return done.minimalCompletionStage();
  }

  // --- singleton tasks

  private CompletionStage<?> coordinate(SingletonContext tenure) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    strand.execute(() -> {
      var _ =
          coordinator
              .begin(tenure)
              .thenRun(() -> {
                coordinator = newCoordinator();
                ended.complete(null);
              });
    });
    return ended;
  }

  private CompletionStage<?> host(SingletonContext incarnation) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    strand.execute(() -> region = new ShardRegion(id, incarnation, log));
    incarnation.onCancel(() ->
        strand.execute(() -> {
          region = null;
          ended.complete(null);
        }));
    return ended;
  }

  private void observed(LeaseEvent event) {
    switch (event.kind()) {
      case CURRENT, GRANTED -> leader = event.owner();
      case FREE, RELEASED, EXPIRED, TAKEN_OVER -> leader = null;
      case REVOKED -> {} // the lease stays held until it is released or expires
    }
    remoteCoordinator()
        .ifPresent(to -> coordinator.drainBuffered().forEach(request -> forward(request, to)));
  }

  /** Returns the coordinator known to this node; empty if there is none. */
  CompletionStage<Optional<String>> leader() {
    return onStrand(() -> Optional.ofNullable(leader));
  }

  /** Stops the coordinator, then the region, and rejects pending requests. */
  @Override
  public void close() {
    closeActions.forEach(Runnable::run);
    strand.execute(() -> coordinator.stop("its node is closed"));
  }
}
