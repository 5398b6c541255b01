package io.leasehold.raft.simulation;

import static io.leasehold.raft.simulation.PlantedFault.client;
import static io.leasehold.raft.simulation.PlantedFault.core;
import static io.leasehold.raft.simulation.RecipeSimulation.Recipe.ACQUIRE_ALL;
import static io.leasehold.raft.simulation.RecipeSimulation.Recipe.PARTITIONS;
import static io.leasehold.raft.simulation.RecipeSimulation.Recipe.READ_WRITE;
import static io.leasehold.raft.simulation.RecipeSimulation.Recipe.SEMAPHORE;

import io.leasehold.raft.simulation.PlantedFault.Patch;
import io.leasehold.raft.simulation.RecipeSimulation.Recipe;
import io.leasehold.raft.simulation.Violation.Rule;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Defects to plant in the sources of recipes and checkpoints, each with the checks that must detect
 * it.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists are unmodifiable
enum RecipeFault {
  RELEASE_BEFORE_THE_TASK_STOPS(
      List.of(contract(103), simulation(PARTITIONS, Rule.TASK_BEFORE_RELEASE, Rule.ONE_TASK)),
      patch("singleton/Candidacy", "inGrace = true;", "inGrace = true; lease.release();")),

  WHOLE_REMAINDER_TO_ONE_WORKER(
      List.of(contract(104), simulation(PARTITIONS, Rule.BALANCE)),
      patch(
          "partition/Assignment",
          "remainder--;",
          "while (--remainder > 0 && quotas[rank] < caps[rank]) quotas[rank]++;")),

  PLAN_IGNORES_THE_HOLDERS(
      List.of(contract(105), simulation(PARTITIONS, Rule.MINIMAL_MOVES)),
      patch("partition/Assignment", "room[holder] > 0", "false")),

  EXPIRED_WORKER_KEEPS_ITS_SHARE(
      List.of(contract(106), simulation(PARTITIONS, Rule.BALANCE, Rule.INSPECTION)),
      patch(
          "partition/GroupView",
          "peers.remove(id)",
          "event.kind() != Kind.EXPIRED && peers.remove(id)")),

  CAP_IGNORED(
      List.of(contract(107), simulation(PARTITIONS, Rule.BALANCE)),
      patch("partition/Partitions", "Registration(count, cap,", "Registration(count, count,")),

  PRIORITY_IGNORED(
      List.of(contract(107), simulation(PARTITIONS, Rule.BALANCE)),
      patch("partition/GroupView", "it.registration().priority()", "0")),

  OWNER_REPORTED_WITH_THE_WORKERS_TOKEN(
      List.of(contract(108), simulation(PARTITIONS, Rule.INSPECTION)),
      patch("partition/GroupView", "holder.token()", "peers.get(holder.id()).token()")),

  PROVIDER_CLOSES_UNDER_THE_TASKS(
      List.of(contract(109)),
      patch("partition/Worker", "RunningWork.add(provider, this)", "() -> {}"),
      patch("singleton/Candidacy", "RunningWork.add(parts.provider(), this)", "() -> {}")),

  FAILING_WORKER_KEEPS_ITS_CAP(
      List.of(contract(118)), patch("partition/Breaker", "enter(State.OPEN);", "")),

  TASK_STOPPED_WITHOUT_A_SUCCESSOR(
      List.of(contract(119)), patch("partition/Successors", "it.waiters() > 0", "true")),

  FREE_PARTITION_NOT_ADOPTED(
      List.of(contract(120)), patch("partition/Share", "mayAdopt = active", "mayAdopt = false")),

  RELEASE_MISSED_IN_A_WATCH_RESTART(
      List.of(simulationFrom(Plan.FIRST_REMOTE_SEED, PARTITIONS, Rule.LIVENESS, Rule.INSPECTION)),
      patch(
          "partition/Share",
          "view.apply(event, plan)",
          "event.kind() != LeaseEvent.Kind.FREE && view.apply(event, plan)")),

  ONE_PERMIT_TOO_MANY(
      List.of(contract(110), simulation(SEMAPHORE, Rule.ADMISSION)),
      patch("lock/LeaseSemaphore", "IntStream.range(", "IntStream.rangeClosed(")),

  SEMAPHORE_BYPASSES_THE_QUEUE(
      List.of(contract(111)),
      patch("lock/LeaseSemaphore", "precedesAll(lease, tickets)", "true"),
      patch("internal/queue/SlotTurns", "!byOwner.isEmpty()", "false"),
      patch("lock/LeaseSemaphore", "contender.nextInt(permits)", "permits - 1")),

  WRITER_IGNORES_THE_READERS(
      List.of(contract(112), simulation(READ_WRITE, Rule.ADMISSION, Rule.TOKEN_ORDER)),
      patch("lock/ReadWriteLease", "isReader(lease.name())", "false")),

  READER_LOOKS_FIRST(
      List.of(simulation(READ_WRITE, Rule.ADMISSION, Rule.TOKEN_ORDER)),
      patch(
          "lock/ReadWriteLease",
          "takeAndListWriters(call, reader)",
          "inspector.listPrefix(name + WRITER, \"\", 2)"
              + ".thenCompose(found -> call.take(reader).thenApply(taken -> found))")),

  READER_TAKES_A_REVOKED_WRITER_FOR_GONE(
      List.of(simulation(READ_WRITE, Rule.ADMISSION, Rule.TOKEN_ORDER)),
      patch("lock/ReadWriteLease", "Optional.of(Next.LOOK_AGAIN)", "Optional.of(Next.ENTER)")),

  READER_OVERTAKES_A_QUEUED_WRITER(
      List.of(contract(113)),
      patch("internal/queue/AccessTurns", "conflicting.lower(first) != null", "false")),

  WAITER_MISSES_THE_END_OF_THE_INITIAL_STATE(
      List.of(simulation(SEMAPHORE, Rule.LIVENESS)),
      patch("lock/Place", "String marker =", "if (true) return; String marker ="),
      patch("internal/queue/QueueView", "LeaseEvent::fencingToken", "event -> 0")),

  NAMES_NOT_SORTED(
      List.of(contract(114), simulation(ACQUIRE_ALL, Rule.LIVENESS)),
      patch("lock/LeaseScope", ".sorted(LeaseInspector.NAME_ORDER)", "")),

  GRANTS_OUTLIVE_THEIR_TTL(
      List.of(contract(115)),
      patch(
          "lock/Contender",
          ".withAcquireRetries(1)",
          ".withAcquireRetries(1).withTtl(Duration.ofHours(1))")),

  NO_LAST_CHECK(
      List.of(
          contract(116),
          simulation(READ_WRITE, Rule.HONEST_GRANT),
          simulation(ACQUIRE_ALL, Rule.HONEST_GRANT)),
      patch("lock/Acquisition", "held.firstLost()", "Optional.empty()")),

  CANCELLED_CALL_KEEPS_ITS_LEASES(
      List.of(contract(117), simulation(READ_WRITE, Rule.LIVENESS, Rule.NO_ORPHAN)),
      patch("lock/Acquisition", "fail(new CancellationException())", "end()")),

  CHECKPOINT_LOST_WITH_ITS_GRANT(
      List.of(contract(126)),
      core(
          "Grants",
          "emit(how, byOwnCommand);",
          "emit(how, byOwnCommand); transaction.removeCheckpoint(lease.name());")),

  CHECKPOINT_SAVED_BY_A_FORMER_HOLDER(
      List.of(contract(127)), core("CheckpointRules", "lease.isValidFor(session, token)", "true")),

  RELEASE_OVERTAKES_A_SAVE(
      List.of(contract(128)),
      client("session/Outbox", "follows = followsChange(call)", "follows = false")),

  UNKNOWN_OUTCOME_REPORTED_AS_NO_EFFECT(
      List.of(contract(129)),
      client("lease/CheckpointCalls", "return call.mayHaveBeenApplied()", "return false")),

  CHECKPOINT_STRIPPED(
      List.of(contract(130)),
      core(
          "CheckpointRules",
          "command.text(), command.token()",
          "command.text().strip(), command.token()")),

  HELD_CHECKPOINT_DISCARDED(
      List.of(contract(131)), core("CheckpointRules", "lease.isPresent()", "false")),

  CANCELLED_TASK_CANNOT_SAVE(
      List.of(contract(132)),
      patch(
          "singleton/TaskRun",
          "lease.checkpoint(tenure.token)",
          "lease.checkpoint(checkAlive() ? tenure.token : 0)"));

  /** A check that must detect a fault. */
  sealed interface Detector {}

  /** A rule of the contract kit, on the simulated cluster. */
  record ByContract(int rule) implements Detector {}

  /** The simulation of a recipe, which must report one of these rules. */
  record BySimulation(Recipe recipe, long firstSeed, Set<Rule> rules) implements Detector {}

  private final List<Detector> detectors;
  private final List<Patch> patches;

  RecipeFault(List<Detector> detectors, Patch... patches) {
    this.detectors = detectors;
    this.patches = List.of(patches);
  }

  List<Detector> detectors() {
    return detectors;
  }

  List<Patch> patches() {
    return patches;
  }

  private static Detector contract(int rule) {
    return new ByContract(rule);
  }

  private static Detector simulation(Recipe recipe, Rule... rules) {
    return simulationFrom(1, recipe, rules);
  }

  /** For a fault that few seeds detect. A stale first seed only makes the search slower. */
  private static Detector simulationFrom(long firstSeed, Recipe recipe, Rule... rules) {
    return new BySimulation(recipe, firstSeed, Set.of(rules));
  }

  private static Patch patch(String type, String original, String replacement) {
    return new Patch(
        Path.of("../lease-api/src/main/java/io/leasehold", type + ".java"), original, replacement);
  }
}
