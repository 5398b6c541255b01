package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the cost of many idle remote clients, and their losses while members restart. */
@Command(
    name = "ManyClients",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Exits with 1 if a client loses a lease, and with 2 if the run fails.",
    exitCodeOnExecutionException = 2)
public final class ManyClients implements Callable<Integer> {

  /** About one renewal interval, so that each window has a renewal of every client. */
  private static final Duration WINDOW = Clients.TTL.dividedBy(3);

  @Option(names = "--clients", split = ",", description = "Numbers of clients.")
  List<Integer> counts = List.of(100, 1_000);

  @Option(names = "--rounds", description = "Windows at rest, and launches of a new client.")
  int rounds = 5;

  @Option(names = "--settle", description = "Seconds for the JIT compilers before each row.")
  int settleSeconds = 30;

  @Option(
      names = "--client-class-path",
      description = "Jars of the new client (default: those of this program).")
  @Nullable String clientClassPath;

  @Option(names = "--busy", description = "Busy processes beside the rolling restart.")
  int busyLoops;

  @Option(
      names = "--tls",
      description = "A directory in which docs/deploy/secrets.sh has run with: clients n1 n2 n3")
  @Nullable Path secrets;

  @Option(names = "--losses-only", description = "Skips the measurements at rest.")
  boolean lossesOnly;

  private ManyClients() {}

  public static void main(String[] args) {
    BenchLog.quiet();
    System.exit(new CommandLine(new ManyClients()).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    if (rounds < 1 || counts.stream().anyMatch(count -> count < 1)) {
      System.err.println("--clients and --rounds must be at least 1: " + counts + ", " + rounds);
      return 2;
    }
    try (WorkFolder folder = WorkFolder.create("many-clients")) {
      ClusterPlan plan = ClusterPlan.ofThree(folder.path());
      try (MemberProcess first = new MemberProcess(plan, 0, secrets);
          MemberProcess second = new MemberProcess(plan, 1, secrets);
          MemberProcess third = new MemberProcess(plan, 2, secrets)) {
        return run(List.of(first, second, third), folder.path()) == 0 ? 0 : 1;
      }
    }
  }

  /** Returns the number of lost leases. */
  private int run(List<MemberProcess> members, Path folder) throws IOException {
    members.forEach(MemberProcess::awaitReady);
    String seeds =
        members.stream().map(MemberProcess::clientAddress).collect(Collectors.joining(","));
    if (!lossesOnly && secrets == null) {
      printFirstLease(seeds, folder);
    }
    System.out.println(
        "| Clients | Log entries/s | CPU, percent of a core | Heap, MB | Direct memory, MB"
            + " | Lost at rest | Lost in leader kill | Lost in rolling restart"
            + " | Rolling restart, s |");
    System.out.println("| --: ".repeat(9) + "|");
    int lost = 0;
    try (Clients clients = new Clients(seeds, secrets)) {
      for (int count : counts.stream().sorted().toList()) {
        clients.growTo(count);
        Patience.rest(Duration.ofSeconds(settleSeconds));
        System.out.printf(
            Locale.ROOT, "| %,d | %s |", count, lossesOnly ? "| | |" : costAtRest(members));
        lost += printLosses(clients);
        killLeader(members);
        lost += printLosses(clients);
        Duration took = restartEach(members);
        lost += printLosses(clients);
        System.out.printf(Locale.ROOT, " %d |%n", took.toSeconds());
        if (lost > 0) {
          break; // lost leases are not acquired again, so later rows would have too few
        }
      }
    }
    return lost;
  }

  private void printFirstLease(String seeds, Path folder) throws IOException {
    String classPath =
        Objects.requireNonNullElse(clientClassPath, System.getProperty("java.class.path"));
    // The first launch makes the members load their own classes.
    var unused =
        FirstLease.measure(seeds, classPath, 1, Files.createTempDirectory(folder, "first"));
    Patience.rest(Duration.ofSeconds(settleSeconds));
    System.out.printf(
        "First lease of a new JVM, s: %s%n%n",
        FirstLease.measure(seeds, classPath, rounds, folder).format(2));
  }

  private static int printLosses(Clients clients) {
    int lost = clients.takeLosses();
    System.out.printf(Locale.ROOT, " %,d |", lost);
    return lost;
  }

  /** CPU is the sum over the members; memory is their maximum. */
  private String costAtRest(List<MemberProcess> members) {
    MemberProcess leader = leader(members);
    Spread entries = new Spread();
    Spread cpu = new Spread();
    for (int round = 0; round < rounds; round++) {
      long index = leader.appliedIndex();
      long cpuBefore = cpuNanos(members);
      long start = System.nanoTime();
      Patience.rest(WINDOW);
      long applied = leader.appliedIndex() - index;
      long nanos = System.nanoTime() - start;
      entries.add(applied * 1e9 / nanos);
      cpu.add((cpuNanos(members) - cpuBefore) * 100.0 / nanos);
    }
    return String.format(
        Locale.ROOT,
        "%s | %s | %.0f | %.0f",
        entries.format(1),
        cpu.format(0),
        members.stream().mapToLong(MemberProcess::heapBytesAfterGc).max().orElseThrow() / 1e6,
        members.stream().mapToLong(MemberProcess::directBytes).max().orElseThrow() / 1e6);
  }

  private static long cpuNanos(List<MemberProcess> members) {
    return members.stream().mapToLong(MemberProcess::cpuNanos).sum();
  }

  /** The leader stays down for a TTL, so a lease survives only if another member renews it. */
  private static void killLeader(List<MemberProcess> members) throws IOException {
    MemberProcess leader = leader(members);
    leader.kill();
    Patience.rest(Clients.TTL);
    leader.restart();
  }

  /** Stops each member as soon as the previous one is ready, then waits for late losses. */
  private Duration restartEach(List<MemberProcess> members) throws IOException {
    List<Process> busy = new ArrayList<>();
    try {
      for (int i = 0; i < busyLoops; i++) {
        busy.add(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done").start());
      }
      long start = System.nanoTime();
      for (MemberProcess member : members) {
        member.shutDown();
        member.restart();
      }
      Duration took = Duration.ofNanos(System.nanoTime() - start);
      Patience.rest(Clients.TTL);
      return took;
    } finally {
      busy.forEach(Process::destroyForcibly);
    }
  }

  private static MemberProcess leader(List<MemberProcess> members) {
    return Patience.until(
        "a leader",
        MemberProcess.LIMIT,
        () -> members.stream().filter(MemberProcess::leads).findFirst());
  }
}
