package io.leasehold.harness.check;

import io.leasehold.harness.check.history.Recipe;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * L4: at the end of the workload, every partition has a valid task, and the loads of all processes
 * differ by at most one. If the last second was not fault-free, a balance at any instant since
 * fault injection ended is enough. The run waits for this balance, so no time bound is needed here.
 */
final class PartitionBalance implements Check {

  /**
   * The length of the final window in which the partitions must be balanced at some instant. It
   * covers the pause between samples and the clocks' errors.
   */
  private static final long END_NANOS = 1_000_000_000L;

  @Override
  public void check(History history, Findings findings) {
    long end = history.drainedAt();
    if (end == Call.NEVER) {
      return;
    }
    long over = history.faultsOverAt();
    long from = history.faultFree().between(end - END_NANOS, end) ? end - END_NANOS : over;
    LongStream starts = history.grantsOf(Recipe.PARTITION).stream().mapToLong(TaskRun::aliveAt);
    findings.checked(Rule.L4, 1);
    if (LongStream.concat(LongStream.of(from), starts)
        .filter(instant -> from <= instant && instant <= end)
        .noneMatch(instant -> Assignment.at(instant, history).isBalanced())) {
      Assignment last = Assignment.at(end - END_NANOS, history);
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
