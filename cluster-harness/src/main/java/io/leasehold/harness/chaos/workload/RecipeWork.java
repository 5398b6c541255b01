package io.leasehold.harness.chaos.workload;

import static java.util.stream.Collectors.toMap;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.harness.chaos.workload.LockClient.Acquired;
import io.leasehold.harness.check.history.Recipe;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.partition.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This process' use of the four recipes: a worker of the partitions, and one client each for
 * permits, reading, writing and scopes. They run on their own timer. Thread-safe.
 */
final class RecipeWork {

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  private static final int SCOPE_NAMES = 4;

  private final WorkTimer timer = new WorkTimer("recipes");
  private final LeaseProvider leases;
  private final Duration ttl;
  private final Mix mix;
  private final Throttle throttle;
  private final LeaseSemaphore semaphore;
  private final ReadWriteLease readWrite;
  private final PartitionWork tasks;
  private final RecordedGrant.Holder holder;
  private final Set<Future<?>> pending = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Partitions partitions;
  private volatile List<LockClient> clients = List.of();
  private boolean stopped;

  RecipeWork(
      String node,
      int run,
      LeaseProvider leases,
      Duration ttl,
      Recorder recorder,
      Mix mix,
      Throttle throttle) {
    this.leases = leases;
    this.ttl = ttl;
    this.mix = mix;
    this.throttle = throttle;
    holder = new RecordedGrant.Holder(node, run, recorder, timer);
    semaphore = LeaseSemaphore.of(leases, settings("exports", node, ttl), Recipe.PERMITS);
    readWrite = ReadWriteLease.of(leases, settings("catalog", node, ttl));
    tasks = new PartitionWork(holder, ttl, mix);
  }

  /** Joins the partitions' group and starts the clients, unless it has been stopped. */
  synchronized void start() {
    if (stopped) {
      return;
    }
    partitions =
        Partitions.builder(leases, settings("orders", holder.node(), ttl), Recipe.PARTITIONS)
            .retryInterval(RETRY_INTERVAL)
            .startAsync(tasks);
    clients =
        List.of(
            new LockClient(holder, ttl, mix, throttle, this::permit),
            new LockClient(holder, ttl, mix, throttle, this::read),
            new LockClient(holder, ttl, mix, throttle, this::write),
            new LockClient(holder, ttl, mix, throttle, this::scope));
    List<LockClient> started = clients;
    var _ = timer.schedule(Duration.ZERO, () -> started.forEach(LockClient::start));
  }

  /** Leaves the group and withdraws all acquires. Grants are released at their usual time. */
  synchronized void stop() {
    stopped = true;
    clients.forEach(LockClient::stop);
    Partitions worker = partitions;
    partitions = null;
    cancelAcquires();
    if (worker != null) {
      var _ = worker.shutdown();
    }
  }

  /**
   * Cancels all pending acquires. An acquire whose callback was lost to a full heap would otherwise
   * wait for its long timeout. Clients that have not been stopped try again.
   */
  void cancelAcquires() {
    pending.forEach(acquire -> acquire.cancel(false));
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  private <T> CompletionStage<T> tracked(CompletionStage<T> acquire) {
    CompletableFuture<T> future = acquire.toCompletableFuture();
    pending.add(future);

    if (partitions == null) {
      future.cancel(false);
    }
    return future.whenComplete((_, _) -> {
      HeapExhaustion.awaitEnd();
      pending.remove(future);
    });
  }

  void forgetGrants() {
    clients.forEach(LockClient::forgetGrants);
  }

  /**
   * Returns the number of partitions that this process runs, or -1 until each client has had a
   * grant since {@link #forgetGrants}.
   */
  int recoveredLoad() {
    return !clients.isEmpty() && clients.stream().allMatch(LockClient::hadGrant)
        ? tasks.lasting()
        : -1;
  }

  private static LeaseSettings settings(String name, String node, Duration ttl) {
    return LeaseSettings.of(Recipe.PREFIX + name, node, ttl);
  }

  private CompletionStage<Acquired> permit(Duration maxWait) {
    return tracked(semaphore.acquireAsync(maxWait))
        .thenApply(permit -> Acquired.of(permit, Recipe.PERMIT.lease(permit.slot())));
  }

  private CompletionStage<Acquired> read(Duration maxWait) {
    return tracked(readWrite.acquireReadAsync(maxWait))
        .thenApply(held -> Acquired.of(held, Recipe.READER.lease(0)));
  }

  private CompletionStage<Acquired> write(Duration maxWait) {
    return tracked(readWrite.acquireWriteAsync(maxWait))
        .thenApply(held -> Acquired.of(held, Recipe.WRITER.lease(0)));
  }

  /** Acquires a scope of up to three lease names, given in random order. */
  private CompletionStage<Acquired> scope(Duration maxWait) {
    List<String> names =
        Stream.generate(() -> Recipe.SCOPE.lease(mix.oneOf(SCOPE_NAMES)))
            .limit(3)
            .distinct()
            .toList();
    return tracked(LeaseScope.acquireAllAsync(leases, names, ttl, maxWait))
        .thenApply(held ->
            new Acquired(held, names.stream().collect(toMap(name -> name, held::fencingToken))));
  }
}
