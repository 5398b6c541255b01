package io.leasehold.harness.drill;

import io.leasehold.harness.process.Patience;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.StoreStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Injects a step's fault while the step runs, and restarts the victim as a supervisor would.
 *
 * <p>A read error first transfers leadership until old log segments have left the cache, and then
 * corrupts the headers of the closed segments. A write error prevents the creation of a segment:
 * with an even delay the file cannot be opened, and with an odd delay it already exists. The drill
 * then transfers leadership, because a new term needs a new segment, and crashes the member. Either
 * error has an effect only if the member uses the files while they are damaged.
 */
final class Injection implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Injection.class);
  private static final Duration VICTIM_LIMIT = Duration.ofSeconds(3);

  /** Shorter than the three seconds after which a member treats read errors as permanent. */
  private static final Duration DAMAGE_TIME = Duration.ofMillis(1_500);

  /**
   * The number of leader changes that evict a log segment from Ratis' cache. Each term closes a
   * segment, and only the newest ones are cached.
   */
  private static final int TERMS_TO_EVICT = 8;

  private final Cluster cluster;
  private final Step step;
  private CompletableFuture<Boolean> injected = CompletableFuture.completedFuture(false);

  Injection(Cluster cluster, Step step) {
    this.cluster = cluster;
    this.step = step;
  }

  /** Before a read error, makes the members evict old segments from their caches. */
  void prepare() {
    if (!step.kind().createsCluster()
        && step.fault().filter(fault -> fault.type() == Fault.Type.READ_ERROR).isPresent()) {
      for (int i = 0; i < TERMS_TO_EVICT; i++) {
        changeLeader();
      }
    }
  }

  /** Starts the fault's delay. A procedure calls this once, just before its main action. */
  void trigger() {
    step.fault()
        .ifPresent(fault ->
            injected =
                CompletableFuture.supplyAsync(
                    () -> inject(fault),
                    task -> Threads.daemon(cluster.name() + "-fault", task).start()));
  }

  private boolean inject(Fault fault) {
    Patience.rest(Duration.ofMillis(fault.delayMillis()));
    return Retry.occurs(
        VICTIM_LIMIT, () -> victim(fault).map(node -> inject(fault, node)).orElse(false));
  }

  private boolean inject(Fault fault, Node victim) {
    Fault.Type type = fault.type();
    if (type == Fault.Type.CRASH) {
      return victim.crashAndRestart();
    }
    if (!victim.damageLog(fault)) {
      return false;
    }
    LOG.info("{} begins on {}", Words.of(type), victim.id());
    if (type == Fault.Type.WRITE_ERROR) {
      // A new term makes Ratis create a log segment, which triggers the write error.
      changeLeader();
    }
    boolean failed = Retry.occurs(DAMAGE_TIME, victim::needsRestart);
    victim.repairLog();
    LOG.info(
        "{} ends on {}, which {}",
        Words.of(type),
        victim.id(),
        failed ? "has failed" : "is running");
    // Always restart after a write error, because the member may not have reported it yet.
    if (failed || type == Fault.Type.WRITE_ERROR) {
      victim.crashAndRestart();
    }
    return true;
  }

  private Optional<Node> victim(Fault fault) {
    return fault.victim().equals(Fault.LEADER)
        ? cluster.leader()
        : cluster.nodes(fault.victim()).stream().findFirst();
  }

  private void changeLeader() {
    try {
      Node leader = cluster.leader().orElseThrow();
      List<Node> voters =
          cluster.voters().stream()
              .filter(node -> node.status().flatMap(StoreStatus::leader).isPresent())
              .toList();
      Node next = voters.get((voters.indexOf(leader) + 1) % voters.size());
      Retry.await(leader.leases().admin().transferLeadership(next.id()));
    } catch (RuntimeException e) {
      LOG.info("leadership was not transferred: {}", e.toString());
    }
  }

  /** Returns whether the fault found its victim running. */
  boolean wasInjected() {
    return injected.join();
  }

  /** Waits until the fault has ended. */
  @Override
  public void close() {
    injected.join();
  }
}
