package io.leasehold.raft.simulation;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The application of one node: a singleton whose task randomly returns, fails or is slow to stop.
 * Restarts with its node.
 */
final class SingletonUser {

  static final String LEASE = "singleton";

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  private static final long MILLI = 1_000_000L;

  private final World world;
  private final SimulatedNode node;
  private final LeaseSettings settings;
  private final List<SimulatedTask> runs = new ArrayList<>();
  private Singleton singleton;
  private boolean quiesced;

  SingletonUser(World world, SimulatedNode node, Duration ttl) {
    this.world = world;
    this.node = node;
    this.settings = LeaseSettings.of(LEASE, node.name(), ttl);
    this.singleton = begin();
  }

  /** Starts the singleton in the node's current process. */
  private Singleton begin() {
    Singleton begun =
        Singleton.builder(node.leases(), settings)
            .retryInterval(RETRY_INTERVAL)
            .timer(node.process())
            .random(world.random())
            .startAsync(this::run);
    scheduleNextAction();
    return begun;
  }

  void restart() {
    runs.clear();
    singleton = begin();
  }

  /** Stops the random actions. Tasks that start later run until they are cancelled. */
  void quiesce() {
    quiesced = true;
  }

  private CompletionStage<?> run(SingletonContext context) {
    if (runs.stream().anyMatch(SimulatedTask::isRunning)) {
      world.fail(new Violation(Rule.ONE_TASK, "two tasks run on " + node.name()));
    }
    if (runs.stream().anyMatch(run -> run.token() >= context.fencingToken())) {
      world.fail(
          new Violation(
              Rule.TOKEN_ORDER, "a task on " + node.name() + " has a token that did not increase"));
    }
    SimulatedTask task = new SimulatedTask(world, node, LEASE, context);
    runs.add(task);
    return task.start(quiesced);
  }

  private void scheduleNextAction() {
    if (!quiesced) {
      SimulatedProcess process = node.process();
      world.after(world.between(0, 4_000 * MILLI), () -> process.run(this::act));
    }
  }

  private void act() {
    if (quiesced || node.isClosing()) {
      return;
    }
    switch (world.random().nextInt(4)) {
      case 0 -> {
        world.count(Occurrence.STEPPED_DOWN);
        var _ = singleton.stepDown(Duration.ofNanos(world.between(0, 2_000 * MILLI)));
      }
      case 1 -> revoke();
      default -> {}
    }
    scheduleNextAction();
  }

  private void revoke() {
    var _ =
        node.holder()
            .inspector()
            .find(LEASE)
            .thenAccept(found ->
                found.ifPresent(status -> {
                  var unusedRevocation =
                      node.holder().inspector().revoke(LEASE, status.fencingToken(), "to see");
                }));
  }

  SimulatedNode node() {
    return node;
  }

  /** Returns the running task, if any. */
  Optional<SimulatedTask> running() {
    return runs.stream().filter(SimulatedTask::isRunning).findFirst();
  }

  @Override
  public String toString() {
    return singleton + " on " + node.name();
  }
}
