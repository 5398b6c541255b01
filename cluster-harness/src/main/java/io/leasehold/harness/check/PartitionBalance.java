package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryHeader.Parameters;
import io.leasehold.harness.check.history.Recipe;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * L4: at the end of the workload, every partition has a valid task, and the loads of all processes
 * differ by at most one. If a host stall disturbed the end, any instant since the last fault
 * counts. An imbalance is not checked if the run ended before a rebalance was due.
 */
final class PartitionBalance implements Check {

  /** The last sample of a task may precede the drain by this much. */
  private static final long LAST_SAMPLE_NANOS = 500_000_000L;

  private static final int ROUND_TRIPS = 20;

  @Override
  public void judge(History history, Findings findings) {
    if (history.drainedAt() == Call.NEVER) {
      return;
    }
    Parameters parameters = history.header().parameters();
    long over = history.faultsOverAt();
    long end = history.drainedAt() - LAST_SAMPLE_NANOS;
    // A dead worker's lease expires, and then a partition that was handed over to that worker.
    long expiries = 2 * history.longestTtlNanos();
    long roundTrip = RoundTrip.nanos(history, call -> call.invokedAt() >= over);
    long rebalance = expiries + parameters.answerNanos() + ROUND_TRIPS * roundTrip;
    long from = history.calm().between(end - rebalance, end) ? end : over;
    List<TaskRun> tasks = history.grantsOf(Recipe.PARTITION);
    boolean balanced =
        LongStream.concat(LongStream.of(from, end), tasks.stream().mapToLong(TaskRun::aliveAt))
            .filter(instant -> from <= instant && instant <= end)
            .anyMatch(instant -> Assignment.at(instant, history).isBalanced());
    if (balanced) {
      findings.judged(Rule.L4, 1);
    } else if (end - over >= parameters.settleNanos() + rebalance) {
      Assignment last = Assignment.at(end, history);
      findings.judged(Rule.L4, 1);
      findings.violated(
          Rule.L4,
          "",
          end,
          "%s of %s partitions were assigned at the end, with the loads %s"
              .formatted(last.assigned(), Recipe.PARTITIONS, last.loads()),
          List.of(new Evidence("faults ended", "", "at " + CallText.seconds(over), over, over)));
    }
  }

  private record Assignment(long assigned, Map<String, Integer> loads) {

    static Assignment at(long instant, History history) {
      List<TaskRun> valid =
          history.grantsOf(Recipe.PARTITION).stream()
              .filter(task -> task.aliveAt() <= instant && instant <= task.aliveUntil())
              .toList();
      Map<String, Integer> loads = new TreeMap<>();
      history.header().nodes().forEach(node -> loads.put(node, 0));
      valid.forEach(task -> loads.merge(task.handle().node(), 1, Integer::sum));
      return new Assignment(
          valid.stream().map(task -> task.handle().lease()).distinct().count(), loads);
    }

    boolean isBalanced() {
      return assigned == Recipe.PARTITIONS
          && Collections.max(loads.values()) - Collections.min(loads.values()) <= 1;
    }
  }
}
