package io.leasehold.bench.load;

import static io.leasehold.bench.load.ResultTable.Column.number;

import io.leasehold.bench.cluster.Place;
import io.leasehold.bench.cluster.ProcessCluster;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What callers notice of snapshots: their acquires in a store with many leases, in turn as it is,
 * and while every node is asked for a snapshot each second.
 */
record SnapshotPause(List<String> jvmOptions, int leases, Duration warmUp, Duration duration) {

  private static final int CALLERS = 64;
  private static final Duration TTL = Duration.ofHours(1);
  private static final Duration BETWEEN_SNAPSHOTS = Duration.ofSeconds(1);

  /** Measures both so often, and returns the result. */
  ResultTable measure(int rounds, Supplier<WorkFolder> folders) {
    Report.progress("snapshots of " + leases + " leases");
    ResultTable table =
        new ResultTable(
            "snapshots",
            "Snapshots: effect on %s callers on the leader".formatted(CALLERS),
            number("leases", "leases held", 0),
            number("snapshots", "snapshots per node", 0),
            number("cyclesPerSecond", "cycles/s", 0),
            number("acquireP50Millis", "acquire p50, ms", 2),
            number("acquireP99Millis", "p99", 2),
            number("acquireMaxMillis", "max", 0),
            number("failed", "failed", 0));
    try (WorkFolder folder = folders.get();
        ProcessCluster cluster = ProcessCluster.start(folder.path(), jvmOptions)) {
      LoadTarget target = new NodeTarget("snapshots", cluster, Place.LEADER);
      cluster.childAt(Place.FOLLOWER).hold("held-", leases, TTL);
      target.settle();
      Cycles unused = cycle(target, warmUp.multipliedBy(3));
      for (int round = 0; round < rounds; round++) {
        add(table, 0, cycle(target, duration));
        CompletableFuture<Cycles> cycles =
            CompletableFuture.supplyAsync(() -> cycle(target, duration));
        int snapshots = 0;
        for (; !cycles.isDone(); snapshots++) {
          cluster.snapshotAll();
          Patience.rest(BETWEEN_SNAPSHOTS);
        }
        add(table, snapshots, cycles.join());
      }
    }
    return table;
  }

  private static Cycles cycle(LoadTarget target, Duration time) {
    return Cycles.measure(target, CALLERS, CallerStyle.THREADS, Duration.ZERO, time);
  }

  private void add(ResultTable table, int snapshots, Cycles cycles) {
    table.add(
        leases,
        snapshots,
        cycles.perSecond(),
        Latencies.millis(cycles.acquires(), 50),
        Latencies.millis(cycles.acquires(), 99),
        Latencies.millis(cycles.acquires(), 100),
        cycles.failures());
  }
}
