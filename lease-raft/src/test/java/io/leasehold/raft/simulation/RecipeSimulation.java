package io.leasehold.raft.simulation;

import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.store.protocol.codec.EntryCodec;
import java.time.Duration;
import java.util.List;

/**
 * One seed of one recipe on every node, under the faults of {@link Simulation} and random
 * revocations. Seeds from {@link Plan#FIRST_REMOTE_SEED} on add remote clients.
 */
public final class RecipeSimulation implements SimulatedNode.NodeWatcher {

  private static final long REVOCATION_PAUSE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

  /** The simulated recipes. */
  enum Recipe {
    PARTITIONS,
    SEMAPHORE,
    READ_WRITE,
    ACQUIRE_ALL,
    CHECKPOINTS
  }

  private final Recipe recipe;
  private final Deployment deployment;
  private final World world;
  private final Workload workload;
  private boolean faultsEnded;

  private RecipeSimulation(Recipe recipe, long seed, boolean tracing) {
    this.recipe = recipe;
    Plan plan = Plan.of(seed);
    int format =
        switch (recipe) {
          // Partitions need lease values, which log entry format 1 lacks.
          case PARTITIONS -> EntryCodec.FORMAT;
          // Every other seed begins with a closed gate, as under a leader of release 16.
          case CHECKPOINTS -> seed % 2 == 0 ? 2 : EntryCodec.FORMAT;
          default -> plan.sharedFormat();
        };
    deployment = Deployment.start(plan, format, tracing, this);
    world = deployment.world();
    workload =
        switch (recipe) {
          case PARTITIONS -> new PartitionWorkload(deployment);
          case SEMAPHORE -> new LockWorkload<>(deployment, new SimulatedSemaphore(deployment));
          case READ_WRITE -> new LockWorkload<>(deployment, new SimulatedReadWrite(deployment));
          case ACQUIRE_ALL -> new LockWorkload<>(deployment, new SimulatedScopes(deployment));
          case CHECKPOINTS -> new CheckpointWorkload(deployment);
        };
  }

  /** Runs a seed of the {@link Recipe} with this name, or throws a {@link Violation}. */
  public static Simulation.Result run(String recipe, long seed) {
    return new RecipeSimulation(Recipe.valueOf(recipe), seed, false).run();
  }

  /** Runs a seed and returns its events, up to the violation if there is one. */
  static List<String> trace(String recipe, long seed) {
    RecipeSimulation simulation = new RecipeSimulation(Recipe.valueOf(recipe), seed, true);
    try {
      simulation.run();
    } catch (Violation violation) {
      simulation.world.log(violation::toString);
    }
    return simulation.world.trace();
  }

  private Simulation.Result run() {
    try (LoggedErrors loggedErrors = LoggedErrors.listen()) {
      world.afterEachStep(deployment.holders()::check);
      world.afterEachStep(workload::check);
      world.afterEachStep(loggedErrors::check);
      deployment.nodes().forEach(workload::start);
      deployment.faults().begin();
      revokeLater();
      world.advance(deployment.plan().faultPhase());
      faultsEnded = true;
      deployment.faults().healAll();
      workload.finish();
      world.eventually(deployment::checkNothingIsHeld);
    } catch (Violation violation) {
      throw violation.after(world.steps()).in(deployment.plan(), recipe);
    } catch (RuntimeException e) {
      throw new Violation(Rule.NO_ERROR, "a task failed: " + e, e)
          .after(world.steps())
          .in(deployment.plan(), recipe);
    }
    return new Simulation.Result(
        world.steps(), deployment.history().count(), world.fingerprint(), world.occurrences());
  }

  private void revokeLater() {
    world.after(
        world.between(0, REVOCATION_PAUSE_NANOS_MAX),
        () -> {
          if (!faultsEnded) {
            revokeAnyLease();
            revokeLater();
          }
        });
  }

  private void revokeAnyLease() {
    GrantHistory history = deployment.history();
    List<String> held = history.held();
    SimulatedNode node = world.anyOf(deployment.nodes());
    if (!held.isEmpty() && node.process().isRunning()) {
      String lease = world.anyOf(held);
      long token = history.current(lease).orElseThrow().token;
      var _ = node.holder().inspector().revoke(lease, token, "simulated");
    }
  }

  @Override
  public void started(SimulatedNode node) {
    workload.start(node);
  }

  @Override
  public void closing(SimulatedNode node) {
    deployment.holders().closing(node);
  }

  @Override
  public void ended(SimulatedNode node) {
    deployment.holders().ended(node);
  }
}
