package io.leasehold.raft.simulation;

import io.leasehold.partition.PartitionOwner;
import io.leasehold.raft.simulation.Violation.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Checks the tasks of a group of workers: safety at every step, and the assignment once the run has
 * settled.
 */
final class PartitionInvariants {

  private record Run(SimulatedWorker worker, int partition, SimulatedTask task) {}

  private final Deployment deployment;
  private final int count;
  private final List<Run> running = new ArrayList<>();
  private final Map<Integer, Long> lastTokens = new HashMap<>();
  private long starts;

  PartitionInvariants(Deployment deployment, int count) {
    this.deployment = deployment;
    this.count = count;
  }

  void started(SimulatedWorker worker, int partition, SimulatedTask task) {
    World world = deployment.world();
    starts++;
    Long last = lastTokens.put(partition, task.token());
    if (last != null && last >= task.token()) {
      world.fail(new Violation(Rule.TOKEN_ORDER, task + " starts after token " + last));
    }
    for (Run other : running) {
      if (other.partition == partition && other.task.isRunning()) {
        if (other.worker == worker || other.task.mayAct()) {
          world.fail(new Violation(Rule.ONE_TASK, task + " starts beside " + other.task));
        }
        world.count(Occurrence.RECIPE_LOST_TASK_OVERLAPPED);
      }
    }
    running.add(new Run(worker, partition, task));
    if (runsOf(worker).stream().filter(run -> !run.task.isCancelled()).count()
        > worker.options.cap()) {
      world.fail(new Violation(Rule.BALANCE, worker + " exceeds its cap"));
    }
  }

  /**
   * Checks that each task that may act has its lease's current grant in the log. At most one task
   * per partition can have it.
   */
  void check() {
    running.removeIf(run -> !run.task.isRunning());
    for (Run run : running) {
      run.task.compareWith(deployment.history());
      if (run.task.mayAct() && !run.task.isGrantedIn(deployment.history())) {
        throw new Violation(Rule.ONE_TASK, run.task + " may act after its grant has ended");
      }
    }
  }

  long starts() {
    return starts;
  }

  int load(SimulatedWorker worker) {
    return runsOf(worker).size();
  }

  private List<Run> runsOf(SimulatedWorker worker) {
    return running.stream().filter(run -> run.worker == worker && run.task.isRunning()).toList();
  }

  /** Checks that the group has converged on these workers. */
  void checkSettled(List<SimulatedWorker> workers) {
    for (Run run : running) {
      if (!workers.contains(run.worker) || run.task.isCancelled() || !run.task.mayAct()) {
        throw new Violation(Rule.LIVENESS, run.task + " should have stopped");
      }
    }
    int capacity = workers.stream().mapToInt(worker -> worker.options.cap()).sum();
    if (running.size() != Math.min(count, capacity)) {
      throw new Violation(
          Rule.LIVENESS,
          "%d of %d partitions run, with room for %d".formatted(running.size(), count, capacity));
    }
    workers.forEach(worker -> workers.forEach(other -> checkBalance(worker, other)));
    checkStore(workers.size());
    workers.forEach(this::checkView);
    workers.forEach(
        worker -> checkReport(worker, worker.partitions.statistics().workers(), workers.size()));
  }

  private void checkBalance(SimulatedWorker worker, SimulatedWorker other) {
    int allowed = other.options.priority() > worker.options.priority() ? 0 : 1;
    if (load(other) < other.options.cap() && load(worker) - load(other) > allowed) {
      throw new Violation(
          Rule.BALANCE,
          "%s runs %d tasks, and %s runs %d".formatted(worker, load(worker), other, load(other)));
    }
  }

  private void checkStore(int workers) {
    List<String> held = deployment.history().held();
    if (held.size() != workers + running.size()) {
      throw new Violation(
          Rule.NO_ORPHAN,
          "%d workers and %d tasks hold %s".formatted(workers, running.size(), held));
    }
    for (String lease : held) {
      if (deployment.group().leaderTable().lease(lease).stream()
          .anyMatch(row -> !row.queue().isEmpty())) {
        throw new Violation(Rule.NO_ORPHAN, "a worker still waits for " + lease);
      }
    }
  }

  private void checkView(SimulatedWorker worker) {
    checkReport(
        worker,
        worker.partitions.owned(),
        runsOf(worker).stream().map(Run::partition).sorted().toList());
    checkReport(
        worker,
        worker.partitions.unassigned(),
        IntStream.range(0, count).filter(each -> ownerOf(each).isEmpty()).boxed().toList());
    for (int partition = 0; partition < count; partition++) {
      checkReport(worker, worker.partitions.ownerOf(partition), ownerOf(partition));
    }
  }

  private Optional<PartitionOwner> ownerOf(int partition) {
    return running.stream()
        .filter(run -> run.partition == partition)
        .findFirst()
        .map(run -> new PartitionOwner(run.worker.owner, run.worker.node.name(), run.task.token()));
  }

  private static <T> void checkReport(SimulatedWorker worker, T reported, T actual) {
    if (!reported.equals(actual)) {
      throw new Violation(
          Rule.INSPECTION, "%s reports %s instead of %s".formatted(worker, reported, actual));
    }
  }
}
