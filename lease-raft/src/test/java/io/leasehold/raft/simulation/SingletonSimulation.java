package io.leasehold.raft.simulation;

import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.store.protocol.codec.EntryCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One run with a singleton on every node: random faults, then a settling period. The seed
 * determines the whole run, and the tasks are checked after every step.
 */
final class SingletonSimulation implements SimulatedNode.NodeWatcher {

  /** Enough for the slowest task to stop, for expiry, and for a retry. */
  private static final Duration SETTLING = Duration.ofSeconds(20);

  private final Plan plan;
  private final World world;
  private final GrantHistory history;
  private final HolderInvariants holders;
  private final List<SingletonUser> users = new ArrayList<>();
  private final Faults faults;

  private SingletonSimulation(long seed, boolean tracing) {
    plan = Plan.of(seed);
    Deployment deployment = Deployment.start(plan, EntryCodec.FORMAT, tracing, this);
    world = deployment.world();
    history = deployment.history();
    holders = deployment.holders();
    deployment.nodes().forEach(node -> users.add(new SingletonUser(world, node, plan.ttlMin())));
    faults = deployment.faults();
  }

  /** Runs a seed and returns its coverage counts, or throws a {@link Violation}. */
  static Map<Occurrence, Long> run(long seed) {
    return new SingletonSimulation(seed, false).run();
  }

  /** Runs a seed and returns its events, up to the violation if there is one. */
  static List<String> trace(long seed) {
    SingletonSimulation simulation = new SingletonSimulation(seed, true);
    try {
      simulation.run();
    } catch (Violation violation) {
      simulation.world.log(violation::toString);
    }
    return simulation.world.trace();
  }

  private Map<Occurrence, Long> run() {
    try (LoggedErrors loggedErrors = LoggedErrors.listen()) {
      world.afterEachStep(holders::check);
      world.afterEachStep(this::check);
      world.afterEachStep(loggedErrors::check);
      faults.begin();
      world.advance(plan.faultPhase());
      faults.healAll();
      users.forEach(SingletonUser::quiesce);
      world.advance(SETTLING);
      checkSettled();
    } catch (Violation violation) {
      throw violation.after(world.steps()).in(plan);
    }
    return world.occurrences();
  }

  private void check() {
    List<SimulatedTask> acting = new ArrayList<>();
    for (SingletonUser user : users) {
      user.running()
          .ifPresent(run -> {
            if (run.mayAct()) {
              acting.add(run);
            }
            run.compareWith(history);
          });
    }
    if (acting.size() > 1) {
      throw new Violation(
          Rule.ONE_TASK, "%d tasks run under a live lease".formatted(acting.size()));
    }
  }

  /** Checks that exactly one task runs, with the current holder's token. */
  private void checkSettled() {
    List<SingletonUser> running =
        users.stream().filter(user -> user.running().isPresent()).toList();
    if (running.size() != 1) {
      throw new Violation(Rule.LIVENESS, "expected exactly one running task among " + users);
    }
    long token = running.getFirst().running().orElseThrow().token();
    Optional<GrantHistory.GrantPeriod> current = history.current(SingletonUser.LEASE);
    if (current.isEmpty() || current.get().token != token) {
      throw new Violation(
          Rule.NO_ORPHAN,
          "the task runs with token %d, and the log has %s"
              .formatted(token, current.map(period -> period.token)));
    }
  }

  @Override
  public void started(SimulatedNode node) {
    users.stream().filter(user -> user.node() == node).forEach(SingletonUser::restart);
  }

  @Override
  public void closing(SimulatedNode node) {
    holders.closing(node);
  }

  @Override
  public void ended(SimulatedNode node) {
    holders.ended(node);
  }
}
