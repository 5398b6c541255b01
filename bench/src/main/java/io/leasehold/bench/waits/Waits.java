package io.leasehold.bench.waits;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.Commands;
import io.leasehold.bench.process.ReleaseOnClose;
import io.leasehold.bench.process.SystemGuard;
import io.leasehold.bench.stats.Median;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures a cluster of this build, alone or in turn with one of another build. */
@Command(
    name = "Waits",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures waits and idle costs, optionally against another build.")
public final class Waits implements Callable<Integer> {

  enum Row {
    READS,
    TIMED,
    IDLE,
    CLOSE,
    FAILOVER,
    HEAP,
    LOG_HEAP,
    RESTART
  }

  private static final int WARM_UP_CYCLES = 2_000;
  private static final int HEAP_LEASES = 20_000;
  private static final int LOG_HEAP_LOCKS = 200_000;
  private static final int LOCKS_PER_SAMPLE = 10_000;
  private static final Duration BETWEEN_CALLS = Duration.ofMillis(30);
  private static final Duration IDLE_WINDOW = Duration.ofSeconds(5);

  @Parameters(
      arity = "0..1",
      paramLabel = "JAR",
      description = "cluster-harness.jar of the other build.")
  @Nullable Path otherJar;

  @Option(names = "--rows", split = ",", description = "The rows to measure.")
  Set<Row> rows = EnumSet.complementOf(EnumSet.of(Row.TIMED, Row.LOG_HEAP));

  @Option(names = "--rounds", description = "Rounds per row.")
  int rounds = 3;

  @Option(names = "--leases", description = "Leases held during the restart.")
  int leases = 1_000_000;

  private Waits() {}

  public static void main(String[] args) {
    System.exit(
        SystemGuard.posix(new CommandLine(new Waits()))
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(args));
  }

  @Override
  public Integer call() throws IOException {
    if (otherJar != null && !Files.isRegularFile(otherJar)) {
      System.err.println("No such file: " + otherJar + "; pass a build's cluster-harness.jar");
      return CommandLine.ExitCode.USAGE;
    } else if (rounds < 1 || leases < 1) {
      System.err.println("--rounds and --leases must be positive: " + rounds + " and " + leases);
      return CommandLine.ExitCode.USAGE;
    }
    System.out.println(Pairs.HEADER);
    try (WorkFolder work = WorkFolder.create("waits")) {
      try (Nodes own = new Nodes(work.path().resolve("own"), ClassPaths.OWN);
          Nodes other =
              otherJar == null
                  ? null
                  : new Nodes(work.path().resolve("other"), classPath(otherJar, work.path()))) {
        compareBuilds(own, other);
      }
      if (rows.contains(Row.RESTART)) {
        compareRestarts(work.path());
      }
    }
    return 0;
  }

  private void compareBuilds(Nodes own, @Nullable Nodes other) {
    if (rows.contains(Row.READS) || rows.contains(Row.TIMED) || rows.contains(Row.IDLE)) {
      for (Nodes nodes : other == null ? List.of(own) : List.of(own, other)) {
        nodes.start();
        nodes.ask(nodes.followers().get(0), "warm " + WARM_UP_CYCLES);
      }
      Patience.rest(IDLE_WINDOW); // lets the JIT compilers finish
    }
    if (rows.contains(Row.READS)) {
      for (String call : List.of("find", "health", "watch")) {
        compare(call + " on an idle follower, ms", own, other, nodes -> idleCall(nodes, call, 3));
      }
      for (String call : List.of("find", "health")) {
        print(
            call + " against this build's acquire, ms",
            Pairs.interleaved(
                rounds, () -> idleCall(own, call, 11), () -> idleCall(own, "acquire", 11)));
      }
    }
    if (rows.contains(Row.TIMED)) {
      compare("timed acquire on an idle follower, ms", own, other, n -> idleCall(n, "timed", 11));
    }
    if (rows.contains(Row.IDLE)) {
      compareIdleCpu(own, other);
    }
    if (rows.contains(Row.CLOSE)) {
      compare("close on a follower, ms", own, other, n -> close(n, n.followers().get(0)));
      compare("close on the leader, ms", own, other, n -> close(n, n.leader()));
    }
    if (rows.contains(Row.FAILOVER)) {
      compare("leader killed until an acquire, ms", own, other, Waits::failover);
    }
    if (rows.contains(Row.HEAP)) {
      compare("holder's heap per lease, bytes", own, other, Waits::heapPerLease);
    }
    if (rows.contains(Row.LOG_HEAP)) {
      for (int locks = LOCKS_PER_SAMPLE; locks <= LOG_HEAP_LOCKS; locks += LOCKS_PER_SAMPLE) {
        Pairs pairs = new Pairs();
        pairs.add(heapAfterLocks(own), other == null ? Double.NaN : heapAfterLocks(other));
        print("largest live heap after " + locks + " single locks, MB", pairs);
      }
    }
  }

  private void compare(
      String name, Nodes own, @Nullable Nodes other, ToDoubleFunction<Nodes> measure) {
    ToDoubleFunction<Nodes> started =
        nodes -> {
          nodes.start();
          return measure.applyAsDouble(nodes);
        };
    print(
        name,
        Pairs.interleaved(
            rounds,
            () -> started.applyAsDouble(own),
            () -> other == null ? Double.NaN : started.applyAsDouble(other)));
  }

  private static void print(String name, Pairs pairs) {
    System.out.println(pairs.row(name));
  }

  private static double idleCall(Nodes nodes, String call, int samples) {
    String follower = nodes.followers().get(0);
    List<Double> millis = new ArrayList<>();
    for (int i = 0; i < samples; i++) {
      Patience.rest(BETWEEN_CALLS);
      millis.add(nodes.ask(follower, call) / 1e6);
    }
    return Median.of(millis);
  }

  /** Measures the idle CPU use of both clusters simultaneously. */
  private void compareIdleCpu(Nodes own, @Nullable Nodes other) {
    // Wait until the timeouts of earlier requests have passed.
    Patience.rest(IDLE_WINDOW);
    Pairs pairs = new Pairs();
    for (int round = 0; round < rounds; round++) {
      Map<Path, Long> ownBefore = own.cpuNanosByThread();
      Map<Path, Long> otherBefore = other == null ? Map.of() : other.cpuNanosByThread();
      Patience.rest(IDLE_WINDOW);
      pairs.add(
          cpuPercent(own, ownBefore), other == null ? Double.NaN : cpuPercent(other, otherBefore));
    }
    print("idle CPU of three nodes without the JIT, % of a core", pairs);
  }

  private static double cpuPercent(Nodes nodes, Map<Path, Long> before) {
    long nanos =
        nodes.cpuNanosByThread().entrySet().stream()
            .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
            .sum();
    return 100.0 * nanos / IDLE_WINDOW.toNanos();
  }

  private static double close(Nodes nodes, String id) {
    long nanos = nodes.ask(id, "close");
    nodes.kill(id);
    return nanos / 1e6;
  }

  private static double failover(Nodes nodes) {
    // Read on every node, so that all replicas have caught up before the kill.
    nodes.ids().forEach(id -> nodes.ask(id, "find"));
    Patience.rest(Duration.ofSeconds(1));
    String survivor = nodes.followers().get(0);
    String leader = nodes.leader();
    long start = System.nanoTime();
    nodes.kill(leader);
    nodes.ask(survivor, "acquire");
    return (System.nanoTime() - start) / 1e6;
  }

  /**
   * Returns a holder's heap use per lease. Subtracts the heap growth of a follower that holds no
   * leases, to exclude the replica's log and caches.
   */
  private static double heapPerLease(Nodes nodes) {
    List<String> followers = nodes.followers();
    String holder = followers.get(0);
    long before = nodes.ask(holder, "heap") - nodes.ask(followers.get(1), "heap");
    nodes.ask(holder, "hold " + HEAP_LEASES);
    long after = nodes.ask(holder, "heap") - nodes.ask(followers.get(1), "heap");
    return (after - before) / (double) HEAP_LEASES;
  }

  /** Runs one caller on the leader, and returns the largest live heap of a member, in MB. */
  private static double heapAfterLocks(Nodes nodes) {
    nodes.start();
    nodes.ask(nodes.leader(), "lock " + LOCKS_PER_SAMPLE);
    return nodes.ids().stream().mapToLong(id -> nodes.ask(id, "heap")).max().orElseThrow() / 1e6;
  }

  private void compareRestarts(Path work) {
    try (Nodes full = new Nodes(work.resolve("full"), ClassPaths.OWN);
        Nodes empty = new Nodes(work.resolve("empty"), ClassPaths.OWN)) {
      Path fullImage = crashImage(full, leases);
      Path emptyImage = crashImage(empty, 0);
      print(
          "restart with " + leases + " leases against this build's with none, ms",
          Pairs.interleaved(
              rounds, () -> restart(full, fullImage, leases), () -> restart(empty, emptyImage, 0)));
    }
  }

  /** Kills the nodes, since closing would release the leases, and copies their directories. */
  private static Path crashImage(Nodes nodes, int count) {
    nodes.start();
    nodes.ask(nodes.leader(), "hold " + count);
    nodes.ids().forEach(id -> nodes.ask(id, "find"));
    nodes.killAll();
    Path image = Path.of(nodes.folder() + "-image");
    copy(nodes.folder(), image);
    return image;
  }

  /** Times the processes from their launch until each has acquired a lease and read its replica. */
  private static double restart(Nodes nodes, Path image, int count) {
    WorkFolder.remove(nodes.folder());
    copy(image, nodes.folder());
    long start = System.nanoTime();
    nodes.start();
    for (String id : nodes.ids()) {
      if (nodes.ask(id, "held " + (count - 1)) != Math.min(count, 1)) {
        throw new IllegalStateException(id + " has the wrong leases after the restart");
      }
    }
    double millis = (System.nanoTime() - start) / 1e6;
    nodes.killAll();
    return millis;
  }

  /** Syncs the copies, so that writing them back is not part of the next measurement. */
  private static void copy(Path from, Path to) {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path copy = Files.copy(file, to.resolve(from.relativize(file)));
        if (Files.isRegularFile(copy)) {
          try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
            channel.force(true);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String classPath(Path jar, Path work) throws IOException {
    Path classes =
        ClassPaths.extract(
            work, WaitsNode.class, BenchLog.class, Commands.class, ReleaseOnClose.class);
    return jar.toRealPath() + File.pathSeparator + classes;
  }
}
