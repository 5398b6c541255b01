package io.leasehold.raft.simulation;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.testing.DroppedCallbacks;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One seed of an application with partitions and a singleton, in which one instance at a time has a
 * persistent fault. During a fault, all work must run on healthy instances. Afterwards the loads
 * must be even again. Half of the seeds add elections.
 */
final class BadWorkerSimulation implements SimulatedNode.NodeWatcher {

  enum Fault {
    THROWS_AT_ONCE,
    THROWS_LATER,
    CRASH_LOOP,
    TAKES_NO_SHARE,
    DROPS_CALLBACKS
  }

  private static final Duration TTL = Duration.ofSeconds(4);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final int SINGLETON = -1;
  private static final int SAMPLES_PER_TTL = 4;

  /**
   * The TTLs allowed for work to leave a faulty instance, including any backoff left from the
   * previous fault.
   */
  private static final int DETECTION_TTLS = 15;

  private static final int OBSERVED_TTLS = 15;
  private static final int RECOVERY_TTLS = 40;

  /**
   * The share of samples in which each task must run on a healthy instance. It is below 1 because a
   * failing worker occasionally takes a partition to try again.
   */
  private static final double AVAILABILITY_MIN = 0.75;

  private record Run(
      SimulatedNode node,
      SimulatedProcess process,
      int work,
      SingletonContext context,
      CompletableFuture<Void> ended) {
    boolean isOver() {
      return process.isDead() || ended.isDone();
    }

    boolean isWorking() {
      return !isOver() && context.checkAlive();
    }
  }

  private final Deployment deployment;
  private final World world;
  private final int count;
  private final List<SimulatedNode> nodes;
  private final List<Run> runs = new ArrayList<>();
  private final Map<SimulatedNode, Singleton> singletons = new HashMap<>();
  private final List<String> faults = new ArrayList<>();
  private SimulatedNode victim;
  private @Nullable Fault fault;
  private long lifetimeNanos;
  private double dropRate;

  private BadWorkerSimulation(long seed) {
    deployment = Deployment.start(Plan.of(seed), EntryCodec.FORMAT, false, this);
    deployment.faults().healAll();
    world = deployment.world();
    count = world.random().nextInt(1, 17);
    List<SimulatedNode> all = deployment.nodes();
    nodes =
        // Use up to four nodes from the end of the list, where any remote clients are.
        all.subList(Math.max(0, all.size() - 4), all.size());
    victim = nodes.getFirst();
  }

  /** Runs the given fault and then a random one, or throws an error that names the seed. */
  static void run(long seed, Fault first) {
    BadWorkerSimulation simulation = new BadWorkerSimulation(seed);
    try (LoggedErrors loggedErrors = LoggedErrors.listen()) {
      simulation.world.afterEachStep(loggedErrors::check);
      simulation.run(first);
    } catch (Violation violation) {
      throw new AssertionError(
          "seed %d, %d partitions, %s: %s"
              .formatted(seed, simulation.count, simulation.faults, violation.getMessage()),
          violation);
    }
  }

  private void run(Fault first) {
    nodes.forEach(this::started);
    awaitBalance();
    if (world.chance(0.5)) {
      electLater();
    }
    runWithFault(first);
    runWithFault(world.anyOf(List.of(Fault.values())));
    awaitBalance();
  }

  private void electLater() {
    world.after(
        world.between(3 * TTL.toNanos(), 10 * TTL.toNanos()),
        () -> {
          deployment.group().electRandomMember();
          electLater();
        });
  }

  private void runWithFault(Fault next) {
    victim = world.anyOf(nodes);
    fault = next;
    faults.add(next + " on " + victim.name());
    lifetimeNanos =
        next == Fault.THROWS_AT_ONCE ? 0 : world.between(TTL.toNanos() / 10, TTL.toNanos() * 3 / 2);
    dropRate = world.anyOf(List.of(0.3, 1.0));
    switch (next) {
      case THROWS_AT_ONCE, THROWS_LATER -> List.copyOf(runs).forEach(this::failIfFaulty);
      case CRASH_LOOP, TAKES_NO_SHARE -> restart(victim);
      // A restart triggers callbacks for the victim to drop.
      case DROPS_CALLBACKS -> restart(world.anyOf(nodes));
    }
    world.advance(TTL.dividedBy(2));
    for (SimulatedNode node : nodes) {
      if (node != victim) { // step down, so that the victim can get the singleton
        var _ = singletons.get(node).stepDown(RETRY_INTERVAL);
      }
    }
    world.advance(TTL.multipliedBy(DETECTION_TTLS));
    checkAvailability();
    fault = null;
    if (next == Fault.TAKES_NO_SHARE) {
      restart(victim);
    }
  }

  private static void restart(SimulatedNode node) {
    node.crash();
    node.restart();
  }

  private void checkAvailability() {
    int samples = OBSERVED_TTLS * SAMPLES_PER_TTL;
    Map<Integer, Integer> working = new HashMap<>();
    for (int i = 0; i < samples; i++) {
      world.advance(TTL.dividedBy(SAMPLES_PER_TTL));
      runs.stream()
          .filter(run -> run.isWorking() && (run.node != victim || fault == Fault.DROPS_CALLBACKS))
          .forEach(run -> working.merge(run.work, 1, Integer::sum));
    }
    for (int work = SINGLETON; work < count; work++) {
      int seen = working.getOrDefault(work, 0);
      if (seen < AVAILABILITY_MIN * samples) {
        throw new Violation(
            Rule.LIVENESS,
            "%s ran on a healthy instance in %d of %d samples"
                .formatted(nameOf(work), seen, samples));
      }
    }
  }

  private void awaitBalance() {
    for (int i = 0; i < RECOVERY_TTLS; i++) {
      world.advance(TTL);
      if (runs.stream().filter(Run::isWorking).count() == count + 1
          && Collections.max(loads()) - Collections.min(loads()) <= 1) {
        return;
      }
    }
    throw new Violation(Rule.BALANCE, "without a fault, the loads remain " + loads());
  }

  private List<Long> loads() {
    return nodes.stream()
        .map(node ->
            runs.stream()
                .filter(run -> run.node == node && run.work != SINGLETON && run.isWorking())
                .count())
        .toList();
  }

  private static String nameOf(int work) {
    return work == SINGLETON ? "the singleton" : "partition " + work;
  }

  private boolean has(SimulatedNode node, Fault kind) {
    return node == victim && fault == kind;
  }

  @Override
  public void started(SimulatedNode node) {
    SimulatedProcess process = node.process();
    LeaseProvider leases =
        DroppedCallbacks.of(
            node.leases(), _ -> has(node, Fault.DROPS_CALLBACKS) && world.chance(dropRate));
    LeaseSettings settings =
        LeaseSettings.of("orders", deployment.plan().sharedOwners() ? "any" : node.name(), TTL);
    boolean idle = has(node, Fault.TAKES_NO_SHARE);
    Timer stalled = (_, _) -> () -> {};
    var _ =
        Partitions.builder(leases, settings, count)
            .retryInterval(RETRY_INTERVAL)
            .timer(idle ? stalled : process)
            .random(world.random())
            .startAsync(context -> start(node, context.partition(), context));
    if (!idle) {
      singletons.put(
          node,
          Singleton.builder(leases, settings.withName("poller"))
              .retryInterval(RETRY_INTERVAL)
              .timer(process)
              .random(world.random())
              .startAsync(context -> start(node, SINGLETON, context)));
    }
    if (has(node, Fault.CRASH_LOOP)) {
      world.after(
          lifetimeNanos,
          () -> {
            if (!process.isDead() && has(node, Fault.CRASH_LOOP)) {
              restart(node);
            }
          });
    }
  }

  private CompletionStage<?> start(SimulatedNode node, int work, SingletonContext context) {
    runs.removeIf(Run::isOver);
    if (runs.stream().anyMatch(other -> other.work == work && other.context.isHeld())) {
      world.fail(new Violation(Rule.ONE_TASK, nameOf(work) + " runs twice"));
    }
    Run run = new Run(node, node.process(), work, context, new CompletableFuture<>());
    runs.add(run);
    context.onCancel(() -> run.process.execute(() -> run.ended.complete(null)));
    failIfFaulty(run);
    return run.ended;
  }

  private void failIfFaulty(Run run) {
    if (has(run.node, Fault.THROWS_AT_ONCE) || has(run.node, Fault.THROWS_LATER)) {
      var _ =
          run.process.schedule(
              Duration.ofNanos(lifetimeNanos),
              () -> run.ended.completeExceptionally(new IllegalStateException("injected failure")));
    }
  }

  @Override
  public void closing(SimulatedNode node) {}

  @Override
  public void ended(SimulatedNode node) {}
}
