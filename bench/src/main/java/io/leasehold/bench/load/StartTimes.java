package io.leasehold.bench.load;

import static io.leasehold.bench.load.ResultTable.Column.number;
import static io.leasehold.bench.load.ResultTable.Column.text;

import io.leasehold.bench.cluster.ChildCluster;
import io.leasehold.harness.process.WorkFolder;
import java.util.List;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Starts nodes in new JVMs, again and again, and measures how long each takes from the call that
 * starts it to its first lease. The time in which the JVM itself starts does not count.
 */
final class StartTimes {

  private final List<String> jvmOptions;
  private final int starts;
  private final Histogram together = Latencies.histogram();
  private final Histogram again = Latencies.histogram();

  StartTimes(List<String> jvmOptions, int starts) {
    this.jvmOptions = List.copyOf(jvmOptions);
    this.starts = starts;
  }

  /** Measures, and returns the result. */
  ResultTable measure(Supplier<WorkFolder> folders) {
    for (int i = 1; i <= starts; i++) {
      Report.progress("starts: " + i + " of " + starts);
      try (WorkFolder folder = folders.get();
          ChildCluster cluster = new ChildCluster(folder.path(), jvmOptions)) {
        cluster.startAll().forEach(nanos -> Latencies.record(together, nanos));
        cluster.node("n3").close();
        Latencies.record(again, cluster.start("n3").firstLeaseNanos());
      }
    }
    ResultTable table =
        new ResultTable(
            "starts",
            "Startup: time from the start call in a new JVM to the first lease",
            text("what", "scenario"),
            number("starts", "starts", 0),
            number("startP50Millis", "p50, ms", 0),
            number("startMaxMillis", "max", 0));
    add(table, "three nodes together, empty folders", together);
    add(table, "one of them again, on its folder", again);
    return table;
  }

  private static void add(ResultTable table, String what, Histogram times) {
    table.add(
        what, times.getTotalCount(), Latencies.millis(times, 50), Latencies.millis(times, 100));
  }
}
