package io.leasehold.bench.load;

import static io.leasehold.bench.load.ResultTable.Column.number;
import static io.leasehold.bench.load.ResultTable.Column.text;
import static io.leasehold.bench.load.ResultTable.MEGABYTE;

import io.leasehold.bench.cluster.ChildCluster;
import io.leasehold.bench.cluster.ChildNode;
import io.leasehold.harness.process.WorkFolder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * Kills and wipes the nodes of a store with many leases, and measures how soon they serve again. As
 * with {@link StartTimes}, the time in which the JVM itself starts does not count.
 */
final class Recoveries {

  /** The leases outlive their holder, and all that is measured. */
  private static final Duration TTL = Duration.ofHours(1);

  private final List<String> jvmOptions;
  private final int leases;
  private final ResultTable table =
      new ResultTable(
          "recoveries",
          "Recovery: time from the start call in a new JVM to the first lease",
          text("after", "after"),
          number("leases", "leases held", 0),
          number("startMillis", "first lease, ms", 0),
          number("heapMegabytes", "node heap, MB", 0),
          number("tableMegabytes", "table, MB", 0));

  Recoveries(List<String> jvmOptions, int leases) {
    this.jvmOptions = List.copyOf(jvmOptions);
    this.leases = leases;
  }

  /** Measures, and returns the result. */
  ResultTable measure(Supplier<WorkFolder> folders) {
    Report.progress("recoveries with " + leases + " leases");
    try (WorkFolder folder = folders.get();
        ChildCluster cluster = new ChildCluster(folder.path(), jvmOptions)) {
      cluster.startAll();
      cluster.node("n1").hold("held-", leases, TTL);

      cluster.nodes().forEach(ChildNode::kill);
      long slowest = Collections.max(cluster.startAll());
      add("kill -9 of all three, the slowest", slowest, cluster.node("n3"));

      cluster.node("n3").kill();
      ChildNode again = cluster.start("n3");
      add("kill -9 of one", again.firstLeaseNanos(), again);

      again.kill();
      WorkFolder.remove(again.folder());
      ChildNode wiped = cluster.start("n3");
      cluster.node("n1").addMember(wiped.id());
      add("the loss of its disk, added anew", wiped.firstLeaseNanos(), wiped);
    }
    return table;
  }

  private void add(String after, long nanos, ChildNode node) {
    if (!node.isHeld("held-" + (leases - 1))) {
      throw new IllegalStateException(node.id() + " lacks the last lease after " + after);
    }
    table.add(
        after,
        leases,
        nanos / 1e6,
        node.heapBytes() / MEGABYTE,
        FolderSize.of(node.folder()).table() / MEGABYTE);
  }
}
