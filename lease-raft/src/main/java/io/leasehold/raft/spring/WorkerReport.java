package io.leasehold.raft.spring;

import io.leasehold.internal.text.Quoted;
import io.leasehold.internal.text.Ranges;
import io.leasehold.partition.PartitionStatistics;
import io.leasehold.partition.Partitions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Reports on a context's {@link Partitions} recipes, without I/O. */
final class WorkerReport {

  private final ConfigurableListableBeanFactory beans;

  WorkerReport(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  private List<Partitions> existing() {
    return ContextWork.all(beans, Partitions.class);
  }

  /** Returns one message per lasting problem. */
  List<String> warnings() {
    return existing().stream()
        .flatMap(worker ->
            Problems.of(worker).messages().stream()
                .map(message -> "group " + Quoted.text(worker.name()) + ": " + message))
        .distinct()
        .toList();
  }

  /** Returns the endpoint's fields for each worker. */
  List<Map<String, Object>> describe() {
    return existing().stream().map(WorkerReport::describe).toList();
  }

  private static Map<String, Object> describe(Partitions worker) {
    Problems problems = Problems.of(worker);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("group", worker.name());
    fields.put("count", worker.count());
    fields.put("started", worker.isStarted());
    fields.put("workers", worker.isStarted() ? worker.statistics().workers() : 0);
    fields.put("owned", worker.owned());
    fields.put("unowned", problems.unowned());
    fields.put("failing", problems.failing());
    fields.put("stuck", problems.stuck());
    fields.put("backingOff", problems.backingOff());
    return fields;
  }

  private record Problems(
      List<Integer> unowned, List<Integer> failing, List<Integer> stuck, boolean backingOff) {

    /** Returns a worker's problems. For a stopped worker, only stuck tasks count. */
    static Problems of(Partitions worker) {
      PartitionStatistics now = worker.statistics();
      return worker.isStarted()
          ? new Problems(now.unowned(), now.failing(), now.stuck(), now.backingOff())
          : new Problems(List.of(), List.of(), now.stuck(), false);
    }

    List<String> messages() {
      List<String> messages = new ArrayList<>();
      if (!unowned.isEmpty()) {
        messages.add(
            "unowned partitions: "
                + Ranges.of(unowned)
                + " (check the workers' logs and maxPerWorker)");
      }
      if (!failing.isEmpty()) {
        messages.add(
            "failing partitions: " + Ranges.of(failing) + " (this instance's log has the cause)");
      }
      if (!stuck.isEmpty()) {
        messages.add(
            "stuck partitions: "
                + Ranges.of(stuck)
                + " (their tasks ignore cancellation; this instance's log has the remedy)");
      }
      if (backingOff) {
        messages.add("this worker has lowered its share because its tasks fail (see its log)");
      }
      return messages;
    }
  }
}
