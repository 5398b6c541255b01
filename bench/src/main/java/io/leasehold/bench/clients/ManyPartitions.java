package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ChildProcess;
import io.leasehold.bench.process.SystemGuard;
import io.leasehold.bench.stats.Spread;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Requirement;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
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

  /** The length of an observation: about two renewal intervals. */
  private static final Duration WINDOW = Clients.TTL.multipliedBy(2).dividedBy(3);

  @Option(
      names = "--workers",
      split = ",",
      description = "Group sizes, with " + PARTITIONS_PER_WORKER + " partitions per worker.")
  List<Integer> sizes = List.of(10, 100);

  @Option(names = "--rounds", description = "Rounds per size.")
  int rounds = 3;

  @Option(
      names = "--cold-start",
      description = "Measures only the start, on new JVMs in every round. Needs Linux.")
  boolean coldStart;

  @Option(
      names = "--build",
      paramLabel = "NAME=CLASSPATH",
      description = "With --cold-start: another build to compare. Repeatable.")
  Map<String, String> otherBuilds = new LinkedHashMap<>();

  @Option(
      names = "--late",
      description = "With --cold-start: how many of the workers join once the others are balanced.")
  int late;

  private final Map<Row, Map<String, Spread>> table = new LinkedHashMap<>();

  /** Has every column, because a column whose cold starts all timed out has no other cell. */
  private final Map<String, Integer> timeouts = new LinkedHashMap<>();

  private String column = "";
  private int workers;
  private boolean failed;

  private record Row(String measure, int decimals) {}

  private interface Measurement {
    void run(List<MemberProcess> members, String seeds, Path folder) throws IOException;
  }

  private ManyPartitions() {}

  public static void main(String[] args) {
    BenchLog.quiet();
    System.exit(SystemGuard.posix(new CommandLine(new ManyPartitions())).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    if (rounds < 1 || sizes.stream().anyMatch(size -> size < 1 || size > WORKERS_MAX)) {
      System.err.printf(
          "--workers must be 1 to %s, and --rounds at least 1: %s, %s%n",
          WORKERS_MAX, sizes, rounds);
      return 2;
    }
    if (late < 0 || sizes.stream().anyMatch(size -> size <= late)) {
      System.err.println("--late must be at least 0 and less than --workers: " + late);
      return 2;
    }
    if (coldStart) {
      Requirement.LINUX.check(new CommandLine(this), "--cold-start needs /proc");
      compareColdStarts();
    } else if (late == 0 && otherBuilds.isEmpty()) {
      onNewMembers(Build.OWN, this::run);
    } else {
      System.err.println("--build and --late apply only to cold starts; add --cold-start");
      return 2;
    }
    printTable();
    return failed ? 1 : 0;
  }

  private static void onNewMembers(Build build, Measurement measurement) throws IOException {
    try (WorkFolder folder = WorkFolder.create("many-partitions")) {
      ClusterPlan plan = ClusterPlan.ofThree(folder.path());
      try (MemberProcess first = new MemberProcess(plan, 0, null, build);
          MemberProcess second = new MemberProcess(plan, 1, null, build);
          MemberProcess third = new MemberProcess(plan, 2, null, build)) {
        List<MemberProcess> members = List.of(first, second, third);
        members.forEach(MemberProcess::awaitReady);
        String seeds =
            members.stream().map(MemberProcess::clientAddress).collect(Collectors.joining(","));
        measurement.run(members, seeds, folder.path());
      }
    }
  }

  private void selectColumn(int size, String suffix) {
    workers = size;
    column = String.format(Locale.ROOT, "%,d on %d%s", size * PARTITIONS_PER_WORKER, size, suffix);
    timeouts.putIfAbsent(column, 0);
  }

  private void compareColdStarts() throws IOException {
    List<Map.Entry<String, Build>> builds = new ArrayList<>(List.of(Map.entry("", Build.OWN)));
    otherBuilds.forEach(
        (name, jars) -> builds.add(Map.entry(", " + name, Build.of(jars, List.of()))));
    for (int size : sizes) {
      for (int round = 0; round < rounds; round++) {
        for (Map.Entry<String, Build> build : builds) {
          selectColumn(size, build.getKey());
          onNewMembers(
              build.getValue(),
              (members, seeds, folder) -> measureColdStart(build.getValue(), seeds));
        }
        Collections.rotate(builds, 1);
      }
    }
  }

  private void measureColdStart(Build build, String seeds) throws IOException {
    List<?> arguments = List.of(seeds, workers * PARTITIONS_PER_WORKER);
    try (ChildProcess group = build.start(ColdStartMain.class, "workers", arguments, null)) {
      double before = loopbackMegabytes();
      double seconds = Double.parseDouble(group.ask("add " + (workers - late)));
      if (late > 0) {
        seconds += Double.parseDouble(group.ask("add " + late));
      }
      add("Balanced after, s", 1, seconds);
      add("Traffic until balanced, MB", 0, loopbackMegabytes() - before);
      add("All owners known after, s", 1, seconds + Double.parseDouble(group.ask("owners")));
      add("Traffic until all owners are known, MB", 0, loopbackMegabytes() - before);
      // Wait, because a renewal that the start delayed can still cause a lease loss.
      Patience.rest(WINDOW);
      add("Task starts", 0, Double.parseDouble(group.ask("starts")));
      double lost = Double.parseDouble(group.ask("lost"));
      double overlaps = Double.parseDouble(group.ask("overlaps"));
      add("Lost leases", 0, lost);
      add("Overlapping tasks", 0, overlaps);
      failed |= lost > 0 || overlaps > 0;
    } catch (ChildProcess.NoResponseException timeout) {
      System.err.println(column + ": " + timeout.getMessage());
      timeouts.merge(column, 1, Integer::sum);
      failed = true;
    }
  }

  /**
   * Returns the total loopback traffic, which includes the members' replication and any other
   * process of this machine.
   */
  private static double loopbackMegabytes() throws IOException {
    String counters =
        Files.readAllLines(Path.of("/proc/net/dev")).stream()
            .map(String::strip)
            .filter(line -> line.startsWith("lo:"))
            .findFirst()
            .orElseThrow();
    return Long.parseLong(counters.split("[: ]+")[1]) / 1e6;
  }

  private void run(List<MemberProcess> members, String seeds, Path folder) throws IOException {
    for (int size : sizes) {
      selectColumn(size, "");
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
    var unused = group.awaitOwners();
    int starts = group.takePeriod().starts();
    add("Log entries/s at rest", 1, entriesPerSecond(member));
    // Read the counters only now, to include late losses and reconnections caused by the start.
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
        .computeIfAbsent(column, name -> new Spread())
        .add(value);
    System.err.printf(Locale.ROOT, "%s: %s = %.2f%n", column, measure, value);
  }

  private void printTable() {
    printRow("Partitions on workers", name -> name);
    System.out.println("| --- |" + " --: |".repeat(timeouts.size()));
    if (coldStart) {
      printRow(
          "Rounds that did not finish in " + MemberProcess.LIMIT.toSeconds() + " s",
          name -> timeouts.get(name) + " of " + rounds);
    }
    table.forEach(
        (row, cells) ->
            printRow(
                row.measure(),
                name -> {
                  Spread spread = cells.get(name);
                  return spread == null ? "" : spread.format(row.decimals());
                }));
  }

  private void printRow(String label, UnaryOperator<String> cellOfColumn) {
    System.out.println(
        timeouts.keySet().stream()
            .map(cellOfColumn)
            .collect(Collectors.joining(" | ", "| " + label + " | ", " |")));
  }
}
