package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how partitions start and move between remote workers. */
@Command(
    name = "ManyPartitions",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Exits with 1 if a lease is lost or tasks overlap, and with 2 if the run fails.",
    exitCodeOnExecutionException = 2)
public final class ManyPartitions implements Callable<Integer> {

  private static final int PARTITIONS_PER_WORKER = 100;
  private static final int WORKERS_MAX = 160;

  /** About two renewal intervals. */
  private static final Duration WINDOW = Clients.TTL.multipliedBy(2).dividedBy(3);

  @Option(
      names = "--workers",
      split = ",",
      description = "Group sizes, with " + PARTITIONS_PER_WORKER + " partitions per worker.")
  List<Integer> sizes = List.of(10, 100);

  @Option(names = "--rounds", description = "Rounds per size, on the same members.")
  int rounds = 3;

  private final Map<Row, Map<Integer, Spread>> table = new LinkedHashMap<>();
  private int workers;
  private boolean failed;

  private record Row(String measure, int decimals) {}

  private ManyPartitions() {}

  public static void main(String[] args) {
    BenchLog.quiet();
    System.exit(new CommandLine(new ManyPartitions()).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    if (rounds < 1 || sizes.stream().anyMatch(size -> size < 1 || size > WORKERS_MAX)) {
      System.err.printf(
          "--workers must be 1 to %s, and --rounds at least 1: %s, %s%n",
          WORKERS_MAX, sizes, rounds);
      return 2;
    }
    try (WorkFolder folder = WorkFolder.create("many-partitions")) {
      ClusterPlan plan = ClusterPlan.ofThree(folder.path());
      try (MemberProcess first = new MemberProcess(plan, 0, null);
          MemberProcess second = new MemberProcess(plan, 1, null);
          MemberProcess third = new MemberProcess(plan, 2, null)) {
        run(List.of(first, second, third), folder.path());
      }
    }
    printTable();
    return failed ? 1 : 0;
  }

  private void run(List<MemberProcess> members, Path folder) throws IOException {
    members.forEach(MemberProcess::awaitReady);
    String seeds =
        members.stream().map(MemberProcess::clientAddress).collect(Collectors.joining(","));
    for (int size : sizes) {
      workers = size;
      for (int round = 0; round < rounds; round++) {
        try (Clients idle = new Clients(seeds, null)) {
          idle.growTo(workers);
          add("Log entries/s of as many idle clients", 1, entriesPerSecond(members.get(0)));
        }
        try (WorkerGroup group = new WorkerGroup(seeds, workers * PARTITIONS_PER_WORKER)) {
          measure(group, members.get(0), folder);
        }
      }
    }
  }

  private void measure(WorkerGroup group, MemberProcess member, Path folder) throws IOException {
    double seconds = group.add(workers).toNanos() / 1e9;
    int starts = group.takePeriod().starts();
    add("Log entries/s at rest", 1, entriesPerSecond(member));
    // After the window, so that losses and reconnections that the start caused are included.
    add("Cold start, s", 1, seconds);
    add("Cold start: task starts", 0, starts);
    add("Cold start: lost leases", 0, group.lostLeases());
    add("Cold start: reconnections", 0, group.reconnections());

    addHandOvers("Join", group.join());
    addHandOvers("Leave", group.leave());
    WorkerGroup.Change kill = group.kill(folder);
    addMoves("Kill", kill);
    add("Kill: longest time unowned, s", 2, kill.period().gapMillis(100) / 1e3);
    deploy(group);

    add("Lost leases in the whole round", 0, group.lostLeases());
    add("Overlapping tasks", 0, group.overlaps());
    failed |= group.lostLeases() > 0 || group.overlaps() > 0;
  }

  /** Replaces every worker. Each step begins as soon as the previous one is balanced. */
  private void deploy(WorkerGroup group) {
    List<List<String>> memberships = new ArrayList<>(List.of(group.names()));
    long start = System.nanoTime();
    for (int i = 0; i < workers; i++) {
      group.add(1);
      memberships.add(group.names());
      group.removeOldest();
      memberships.add(group.names());
    }
    add("Rolling deployment, s", 0, (System.nanoTime() - start) / 1e9);
    TaskLog.Period period = group.takePeriod();
    add("Rolling deployment: moves", 0, period.starts());
    for (PeerAssignor peer : ServiceLoader.load(PeerAssignor.class)) {
      int moves = peer.moves(workers * PARTITIONS_PER_WORKER, memberships);
      add("Rolling deployment: moves of " + peer.name(), 0, moves);
    }
    add("Rolling deployment: gap p50, ms", 0, period.gapMillis(50));
    add("Rolling deployment: gap p99, ms", 0, period.gapMillis(99));
  }

  private static double entriesPerSecond(MemberProcess member) {
    long index = member.appliedIndex();
    long start = System.nanoTime();
    Patience.rest(WINDOW);
    return (member.appliedIndex() - index) * 1e9 / (System.nanoTime() - start);
  }

  private void addHandOvers(String event, WorkerGroup.Change change) {
    addMoves(event, change);
    add(event + ": gap p99, ms", 0, change.period().gapMillis(99));
  }

  private void addMoves(String event, WorkerGroup.Change change) {
    add(event + ": moves", 0, change.period().starts());
    add(event + ": moves above the minimum", 0, change.period().starts() - change.minimum());
  }

  /** Adds a figure to the table, and prints it as progress. */
  private void add(String measure, int decimals, double value) {
    table
        .computeIfAbsent(new Row(measure, decimals), row -> new LinkedHashMap<>())
        .computeIfAbsent(workers, size -> new Spread())
        .add(value);
    System.err.printf(Locale.ROOT, "%d workers: %s = %.2f%n", workers, measure, value);
  }

  private void printTable() {
    List<Integer> columns = sizes.stream().distinct().toList();
    System.out.print("| Partitions on workers |");
    for (int size : columns) {
      System.out.printf(Locale.ROOT, " %,d on %d |", size * PARTITIONS_PER_WORKER, size);
    }
    System.out.printf("%n| --- |%s%n", " --: |".repeat(columns.size()));
    table.forEach(
        (row, cells) ->
            System.out.println(
                cells.values().stream()
                    .map(spread -> spread.format(row.decimals()))
                    .collect(Collectors.joining(" | ", "| " + row.measure() + " | ", " |"))));
  }
}
