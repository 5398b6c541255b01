package io.leasehold.bench.jobs;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.compare.Estimate;
import io.leasehold.bench.compare.Tables;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Processes;
import io.leasehold.harness.process.Program;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the same jobs on each store in turn. docs/internals/measuring.md has the method. */
@Command(
    name = "jobs",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    sortOptions = false,
    description = {
      "Times the start of many jobs, and their ticks that are due together, on three instances.",
      "Exits with 1 if a lease was lost, or a tick was missed or repeated."
    })
public final class ManyJobs implements Callable<Integer> {

  static final Duration LIMIT = Duration.ofMinutes(5);

  /** The period if no tick is timed, so that none is due during the start. */
  private static final Duration CENTURY = Duration.ofDays(36_500);

  private static final List<String> IDS = List.of("n1", "n2", "n3");

  @Option(names = "--jobs", description = "Jobs that each instance declares.")
  private int jobs = 2_000;

  @Option(names = "--seed", description = "Seed of random names for the jobs. 0 numbers them.")
  private long seed;

  @Option(
      names = "--tasks",
      split = ",",
      paramLabel = "DURATION",
      description = "How long the task sleeps. The ticks take turns, and each duration has a row.",
      defaultValue = "0ms,20ms")
  private List<Duration> tasks = new ArrayList<>();

  @Option(names = "--period", description = "Time between ticks.", defaultValue = "5s")
  private Duration period = Duration.ZERO;

  @Option(names = "--warm-up", description = "Ticks before the timed ones.")
  private int warmUp = 2;

  @Option(
      names = "--ticks",
      description =
          "Timed ticks per task. Intervals need at least 6. With 0, only the start is timed.")
  private int ticks = 6;

  @Option(names = "--rounds", description = "Runs per store, each on new JVMs.")
  private int rounds = 1;

  @Option(
      names = "--stores",
      split = ",",
      paramLabel = "STORE",
      description = "Stores to measure. The first is the reference for ratios.")
  private List<String> stores = new ArrayList<>(known());

  @Option(
      names = "--build",
      paramLabel = "NAME=CLASSPATH",
      description = "Another build of Leasehold, as an extra store with single jobs. Repeatable.")
  private Map<String, String> builds = new LinkedHashMap<>();

  @Option(names = "--jvm-option", description = "Option for the instances. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Spec private @Nullable CommandSpec spec;

  /** A timed tick. */
  private record Tick(Duration task, double lastDelay, double cpuSeconds, long missed) {}

  /** One store's figures from one round. */
  private record Run(
      double startSeconds,
      List<Tick> ticks,
      long lostLeases,
      long repeated,
      long threads,
      double heapPerJob) {

    Stream<Tick> ticksOf(Duration task) {
      return ticks.stream().filter(tick -> tick.task.equals(task));
    }

    boolean hasFault() {
      return lostLeases + repeated + ticks.stream().mapToLong(Tick::missed).sum() > 0;
    }
  }

  private static List<String> known() {
    return JobStore.all().stream().map(JobStore::label).toList();
  }

  @Override
  public Integer call() throws IOException {
    validate();
    Workload workload =
        new Workload(jobs, seed, ticks == 0 ? CENTURY : period, tasks.stream().distinct().toList());
    WorkFolder work = WorkFolder.create("jobs");
    // PostgreSQL runs as another user.
    work.path().toFile().setExecutable(true, false);
    System.err.println("Logs: " + work.path());
    Map<String, List<Run>> runs = new LinkedHashMap<>();
    for (int round = 1; round <= rounds; round++) {
      for (String name : names()) {
        Path directory = Files.createDirectory(work.path().resolve(name + "-" + round));
        runs.computeIfAbsent(name, _ -> new ArrayList<>()).add(run(name, workload, directory));
      }
    }
    print(runs, workload);
    if (runs.values().stream().flatMap(List::stream).anyMatch(Run::hasFault)) {
      return 1;
    }
    work.close();
    return 0;
  }

  private List<String> names() {
    return Stream.concat(stores.stream(), builds.keySet().stream()).distinct().toList();
  }

  private void validate() {
    require(jobs >= 1, "--jobs is " + jobs + "; use 1 or more");
    require(period.toSeconds() >= 1, "--period is " + period.toMillis() + "ms; use at least 1s");
    require(warmUp >= 0, "--warm-up is " + warmUp + "; use 0 or more");
    require(ticks >= 0 && ticks <= 1000, "--ticks is " + ticks + "; use 0 to 1000");
    require(rounds >= 1, "--rounds is " + rounds + "; use 1 or more");
    require(!tasks.isEmpty(), "--tasks is empty; use durations such as 0ms,20ms");
    require(
        !stores.isEmpty()
            && stores.stream().allMatch(it -> known().contains(it) || builds.containsKey(it)),
        "Unknown store in " + stores + "; choose from " + known() + ", or build with -Ppeers");
    builds.forEach((name, classPath) -> {
      require(
          name.matches("\\w[\\w.-]*") && !known().contains(name),
          "Invalid build name '" + name + "'; use letters and digits, and none of " + known());
      require(
          ClassPaths.hasLeasehold(classPath),
          "No Leasehold classes in '"
              + classPath
              + "'; list the build's jars or class directories");
    });
  }

  private Run run(String name, Workload workload, Path directory) throws IOException {
    JobStore store = builds.containsKey(name) ? LeaseholdJobs.SINGLE : JobStore.named(name);
    JobStore.Backend backend = store.prepare(directory);
    try (Processes processes = new Processes(LIMIT)) {
      List<ChildProcess> instances = new ArrayList<>();
      for (String id : IDS) {
        Program instance =
            Program.java(
                    Instance.class,
                    store.label(),
                    backend.address(),
                    id,
                    directory,
                    workload.format())
                .classPath(ClassPaths.beforeOwn(builds.getOrDefault(name, "")));
        instances.add(processes.start(name + " " + id, instance.options("-Xmx1g", jvmOptions)));
      }
      return measure(instances, workload);
    } finally {
      backend.stop().run();
    }
  }

  private Run measure(List<ChildProcess> instances, Workload workload) {
    long[] before = numbers(instances, "heap");
    long declaredAt = System.nanoTime();
    ask(instances, "declare");
    instances.getFirst().ask("await");
    double startSeconds = (System.nanoTime() - declaredAt) / 1e9;
    long millis = workload.period().toMillis();
    long first = (System.currentTimeMillis() / millis + 1 + warmUp) * millis;
    // The jobs should be idle by then, and the heap is read before the next tick.
    long idle = millis * 4 / 5;
    int timed = ticks * workload.tasks().size();
    double[] cpu =
        LongStream.range(0, timed == 0 ? 0 : timed + 1)
            .mapToDouble(i -> cpuSecondsAt(first + (i - 1) * millis + idle))
            .toArray();
    Starts starts = new Starts(parse(ask(instances, "starts")), jobs);
    long[] after = numbers(instances, "heap");
    return new Run(
        startSeconds,
        IntStream.range(0, timed)
            .mapToObj(i -> {
              long tick = first + i * millis;
              return new Tick(
                  workload.taskAt(tick),
                  starts.lastDelay(tick),
                  cpu[i + 1] - cpu[i],
                  starts.missed(tick));
            })
            .toList(),
        starts.from(first - millis).lostLeases(),
        starts.repeated(),
        Arrays.stream(numbers(instances, "threads")).max().orElseThrow(),
        IntStream.range(0, IDS.size()).mapToLong(i -> after[i] - before[i]).max().orElseThrow()
            / (double) jobs);
  }

  private static List<Start> parse(List<String> responses) {
    return responses.stream()
        .flatMap(response -> Stream.of(response.split(" ")))
        .filter(word -> !word.isEmpty())
        .map(Start::parse)
        .toList();
  }

  /** Waits for a time, and returns the CPU time of the instances and of any server. */
  private static double cpuSecondsAt(long epochMillis) {
    Patience.rest(Duration.ofMillis(epochMillis - System.currentTimeMillis()));
    return ProcessHandle.current()
        .descendants()
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .mapToDouble(time -> time.toMillis() / 1e3)
        .sum();
  }

  /** Sends a command to all instances concurrently. */
  private static List<String> ask(List<ChildProcess> instances, String command) {
    return instances.stream()
        .gather(Gatherers.mapConcurrent(instances.size(), instance -> instance.ask(command)))
        .toList();
  }

  private static long[] numbers(List<ChildProcess> instances, String command) {
    return ask(instances, command).stream().mapToLong(Long::parseLong).toArray();
  }

  private void print(Map<String, List<Run>> runs, Workload workload) {
    PrintWriter out = requireNonNull(spec).commandLine().getOut();
    List<Run> reference = requireNonNull(runs.get(stores.getFirst()));
    out.printf(
        "%d jobs, %s. Each ratio is %s's rate divided by that store's, with its 95 %% interval.%n%n",
        jobs,
        ticks == 0 ? "no tick" : "%d ticks of %d ms per task".formatted(ticks, period.toMillis()),
        stores.getFirst());
    if (ticks == 0) {
      out.print(Tables.header("Store", "Start, s", "Ratio", "Peak threads", "Heap per job, KB"));
      runs.forEach((name, own) -> out.print(startRow(name, own, reference)));
    } else {
      out.print(
          Tables.header(
              "Store",
              "Last start, ms",
              "Ratio",
              "CPU per period, s",
              "Start, s",
              "Leases lost",
              "Ticks missed",
              "Ticks repeated",
              "Peak threads",
              "Heap per job, KB"));
      for (Duration task : workload.tasks()) {
        runs.forEach((name, own) -> out.print(tickRow(name, task, own, reference)));
      }
    }
    out.flush();
  }

  private static String startRow(String name, List<Run> runs, List<Run> reference) {
    Function<Run, DoubleStream> start = run -> DoubleStream.of(run.startSeconds);
    return Tables.row(name, starts(runs), ratio(runs, reference, start), threads(runs), heap(runs));
  }

  private static String tickRow(String name, Duration task, List<Run> runs, List<Run> reference) {
    Function<Run, DoubleStream> delays = run -> run.ticksOf(task).mapToDouble(Tick::lastDelay);
    return Tables.row(
        task.isZero() ? name : "%s, %d ms".formatted(name, task.toMillis()),
        Tables.spread(all(runs, delays), 0),
        ratio(runs, reference, delays),
        Tables.spread(all(runs, run -> run.ticksOf(task).mapToDouble(Tick::cpuSeconds)), 1),
        starts(runs),
        sum(runs, Run::lostLeases),
        sum(runs, run -> run.ticksOf(task).mapToLong(Tick::missed).sum()),
        sum(runs, Run::repeated),
        threads(runs),
        heap(runs));
  }

  /** Pairs the times in order. */
  private static String ratio(
      List<Run> runs, List<Run> reference, Function<Run, DoubleStream> times) {
    double[] own = all(runs, times);
    double[] base = all(reference, times);
    double[] ratios = IntStream.range(0, own.length).mapToDouble(i -> own[i] / base[i]).toArray();
    return runs.equals(reference) ? "" : Tables.ratio(Estimate.of(ratios));
  }

  private static double[] all(List<Run> runs, Function<Run, DoubleStream> values) {
    return runs.stream().flatMapToDouble(values).toArray();
  }

  private static String starts(List<Run> runs) {
    double[] seconds = runs.stream().mapToDouble(Run::startSeconds).toArray();
    return seconds.length == 1 ? Tables.number(seconds[0], 1) : Tables.spread(seconds, 1);
  }

  private static String sum(List<Run> runs, ToLongFunction<Run> count) {
    return Long.toString(runs.stream().mapToLong(count).sum());
  }

  private static String threads(List<Run> runs) {
    return Long.toString(runs.stream().mapToLong(Run::threads).max().orElseThrow());
  }

  private static String heap(List<Run> runs) {
    return Tables.number(runs.stream().mapToDouble(Run::heapPerJob).max().orElseThrow() / 1e3, 1);
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(requireNonNull(spec).commandLine(), message);
    }
  }
}
