package io.leasehold.raft.simulation;

import io.leasehold.partition.PartitionContext;
import io.leasehold.raft.simulation.SimulatedWorker.Options;
import io.leasehold.raft.simulation.Violation.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A worker on every node, which leaves and joins at random. In half of the seeds, workers differ in
 * cap and priority, and some join with the wrong count.
 */
final class PartitionWorkload implements Workload {

  private static final long THINK_NANOS_MAX = Duration.ofSeconds(4).toNanos();

  private static final Duration STABLE = Duration.ofSeconds(3);

  private final Deployment deployment;
  private final World world;
  private final int count;
  private final boolean uniform;
  private final PartitionInvariants invariants;
  private final List<SimulatedWorker> workers = new ArrayList<>();
  private boolean quiesced;

  PartitionWorkload(Deployment deployment) {
    this.deployment = deployment;
    this.world = deployment.world();
    this.count = world.random().nextInt(1, 17);
    this.uniform = world.random().nextBoolean();
    this.invariants = new PartitionInvariants(deployment, count);
  }

  @Override
  public void start(SimulatedNode node) {
    join(node);
    scheduleNextAction(node);
  }

  private void scheduleNextAction(SimulatedNode node) {
    SimulatedProcess process = node.process();
    world.after(world.between(0, THINK_NANOS_MAX), () -> process.run(() -> act(node)));
  }

  private void act(SimulatedNode node) {
    if (quiesced || node.isClosing()) {
      return;
    }
    Optional<SimulatedWorker> member = memberOn(node);
    if (member.isEmpty()) {
      world.count(Occurrence.RECIPE_WORKER_JOINED);
      join(node);
    } else if (world.chance(0.3)) {
      world.count(Occurrence.RECIPE_WORKER_LEFT);
      leave(member.get());
    }
    scheduleNextAction(node);
  }

  private SimulatedWorker join(SimulatedNode node) {
    SimulatedWorker worker =
        new SimulatedWorker(deployment, node, options(), it -> context -> run(it, context));
    world.log(() -> worker + " joins");
    workers.add(worker);
    return worker;
  }

  private Options options() {
    if (uniform) {
      return new Options(count, count, 0);
    }
    boolean misconfigured = !quiesced && world.chance(0.1);
    if (misconfigured) {
      world.count(Occurrence.RECIPE_COUNT_DIFFERED);
    }
    return new Options(
        misconfigured ? count + 1 : count,
        world.chance(0.6) ? world.random().nextInt(count / 3 + 1) + 1 : count,
        world.random().nextInt(-1, 2));
  }

  private void leave(SimulatedWorker worker) {
    world.log(() -> worker + " leaves");
    worker.leave();
  }

  private CompletionStage<?> run(SimulatedWorker worker, PartitionContext context) {
    SimulatedTask task =
        new SimulatedTask(
            world, worker.node, SimulatedWorker.leaseOf(context.partition()), context);
    invariants.started(worker, context.partition(), task);
    return task.start(quiesced);
  }

  private List<SimulatedWorker> members() {
    return workers.stream().filter(SimulatedWorker::isMember).toList();
  }

  private Optional<SimulatedWorker> memberOn(SimulatedNode node) {
    return members().stream().filter(worker -> worker.node == node).findFirst();
  }

  @Override
  public void check() {
    invariants.check();
  }

  @Override
  public void finish() {
    quiesced = true;
    members().stream().filter(worker -> worker.options.count() != count).forEach(this::leave);
    for (SimulatedNode node : deployment.nodes()) {
      if (memberOn(node).isEmpty() && !node.isClosing()) {
        join(node);
      }
    }
    world.advance(SETTLING);
    awaitConvergence();
    checkMoves("nothing changed", invariants.starts(), 0);
    if (uniform) {
      checkLeaveAndJoin(world.anyOf(members()));
    }
    members().forEach(this::leave);
    awaitConvergence();
  }

  private void checkLeaveAndJoin(SimulatedWorker leaver) {
    long beforeLeave = invariants.starts();
    int share = invariants.load(leaver);
    leave(leaver);
    awaitConvergence();
    checkMoves("a worker left", beforeLeave, share);

    long beforeJoin = invariants.starts();
    join(leaver.node);
    awaitConvergence();
    checkMoves("a worker joined", beforeJoin, count / members().size());
  }

  private void checkMoves(String cause, long startsBefore, int minimum) {
    world.advance(STABLE);
    long moves = invariants.starts() - startsBefore;
    if (moves != minimum) {
      throw new Violation(
          Rule.MINIMAL_MOVES, "%s: %d moves instead of %d".formatted(cause, moves, minimum));
    }
    invariants.checkSettled(members());
  }

  private void awaitConvergence() {
    world.eventually(() -> {
      for (SimulatedWorker worker : workers) {
        if (worker.isLeaving()) {
          throw new Violation(Rule.LIVENESS, worker + " does not finish its shutdown");
        }
      }
      invariants.checkSettled(members());
    });
  }
}
