package io.leasehold.bench.load;

import static io.leasehold.bench.load.ResultTable.Column.number;
import static io.leasehold.bench.load.ResultTable.Column.text;
import static io.leasehold.bench.load.ResultTable.MEGABYTE;

import io.leasehold.bench.cluster.ChildNode;
import io.leasehold.bench.cluster.Place;
import io.leasehold.bench.cluster.ProcessCluster;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps three processes under full load for long, every cycle on a name that was never used, and
 * watches what a follower takes of disk and heap: nothing of it may grow with what has been.
 */
final class Soak {

  private static final int CALLERS = 64;
  private static final int LOOKS = 6;

  private final List<String> jvmOptions;
  private final ResultTable table =
      new ResultTable(
          "soak",
          "Soak: a follower's disk and memory while %s callers use unique names".formatted(CALLERS),
          text("after", "after"),
          number("seconds", "s", 0),
          number("names", "names so far", 0),
          number("failed", "calls failed", 0),
          number("logMegabytes", "log, MB", 1),
          number("tableMegabytes", "table", 1),
          number("snapshotMegabytes", "snapshots", 1),
          number("heapMegabytes", "heap", 0),
          number("residentMegabytes", "RSS", 0));
  private long names;
  private long failures;

  Soak(List<String> jvmOptions) {
    this.jvmOptions = List.copyOf(jvmOptions);
  }

  /** Measures so long under load, then so long without, and returns the result. */
  ResultTable measure(Duration load, Duration rest, Supplier<WorkFolder> folders) {
    try (WorkFolder folder = folders.get();
        ProcessCluster cluster = ProcessCluster.start(folder.path(), jvmOptions)) {
      LoadTarget target = new EverNewNames(new NodeTarget("soak", cluster, Place.LEADER));
      ChildNode watched = cluster.childAt(Place.FOLLOWER);
      Duration step = load.dividedBy(LOOKS);
      for (int i = 1; i <= LOOKS; i++) {
        Report.progress("soak: " + i + " of " + LOOKS);
        Cycles cycles = Cycles.measure(target, CALLERS, CallerStyle.THREADS, Duration.ZERO, step);
        names += cycles.cycles();
        failures += cycles.failures();
        look("load", step.multipliedBy(i), watched);
      }
      Patience.rest(rest);
      look("rest", rest, watched);
    }
    return table;
  }

  private void look(String after, Duration time, ChildNode node) {
    FolderSize disk = FolderSize.of(node.folder());
    table.add(
        after,
        time.toSeconds(),
        names,
        failures,
        disk.log() / MEGABYTE,
        disk.table() / MEGABYTE,
        disk.snapshots() / MEGABYTE,
        node.heapBytes() / MEGABYTE,
        new OsProcess(node.pid()).residentBytes() / MEGABYTE);
  }
}
