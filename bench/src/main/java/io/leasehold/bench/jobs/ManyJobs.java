package io.leasehold.bench.jobs;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.compare.Estimate;
import io.leasehold.bench.compare.Tables;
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
import java.util.List;
import java.util.concurrent.Callable;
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
      "Times many jobs that are due together, on three instances.",
      "Exits with 1 if a lease was lost, or a tick was missed or repeated."
    })
public final class ManyJobs implements Callable<Integer> {

  static final Duration LIMIT = Duration.ofMinutes(5);

  private static final List<String> IDS = List.of("n1", "n2", "n3");

  @Option(names = "--jobs", description = "Jobs that each instance declares.")
  private int jobs = 2_000;

  @Option(names = "--period", description = "Time between ticks.", defaultValue = "5s")
  private Duration period = Duration.ZERO;

  @Option(names = "--warm-up", description = "Ticks before the timed ones.")
  private int warmUp = 2;

  @Option(names = "--ticks", description = "Timed ticks. Intervals need at least 6.")
  private int ticks = 6;

  @Option(
      names = "--stores",
      split = ",",
      paramLabel = "STORE",
      description = "Stores to measure. The first is the reference for ratios.")
  private List<String> stores = new ArrayList<>(known());

  @Option(names = "--jvm-option", description = "Option for the instances. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Spec private @Nullable CommandSpec spec;

  /** One store's figures. The lists have an element per timed tick. */
  private record Run(
      Starts starts, List<Long> ticks, List<Double> cpuSeconds, long threads, double heapPerJob) {

    double[] lastDelays() {
      return ticks.stream().mapToDouble(starts::lastDelay).toArray();
    }

    long missed() {
      return ticks.stream().mapToLong(starts::missed).sum();
    }
  }

  private static List<String> known() {
    return JobStore.all().stream().map(JobStore::name).toList();
  }

  @Override
  public Integer call() throws IOException {
    require(jobs >= 1, "--jobs is " + jobs + "; use 1 or more");
    require(period.toSeconds() >= 1, "--period is " + period.toMillis() + "ms; use at least 1s");
    require(warmUp >= 0, "--warm-up is " + warmUp + "; use 0 or more");
    require(ticks >= 1 && ticks <= 1000, "--ticks is " + ticks + "; use 1 to 1000");
    require(
        !stores.isEmpty() && known().containsAll(stores),
        "Unknown store in " + stores + "; choose from " + known() + ", or build with -Ppeers");
    WorkFolder work = WorkFolder.create("jobs");
    // PostgreSQL runs as another user.
    work.path().toFile().setExecutable(true, false);
    System.err.println("Logs: " + work.path());
    PrintWriter out = requireNonNull(spec).commandLine().getOut();
    out.printf(
        "%d jobs, %d ticks of %d ms. Each ratio is %s's rate divided by that store's,"
            + " with its 95 %% interval.%n%n",
        jobs, ticks, period.toMillis(), stores.getFirst());
    out.print(
        Tables.header(
            "Store",
            "Last start, ms",
            "Ratio",
            "CPU per period, s",
            "Leases lost",
            "Ticks missed",
            "Ticks repeated",
            "Peak threads",
            "Heap per job, KB"));
    List<Run> runs = new ArrayList<>();
    for (String store : stores.stream().distinct().toList()) {
      runs.add(run(JobStore.named(store), Files.createDirectory(work.path().resolve(store))));
      out.print(row(store, runs.getLast(), runs.getFirst()));
      out.flush();
    }
    if (runs.stream()
        .anyMatch(run -> run.missed() + run.starts.repeated() + run.starts.lostLeases() > 0)) {
      return 1;
    }
    work.close();
    return 0;
  }

  private Run run(JobStore store, Path directory) throws IOException {

    JobStore.Backend backend = store.prepare(directory);
    try (Processes processes = new Processes(LIMIT)) {
      List<ChildProcess> instances = new ArrayList<>();
      for (String id : IDS) {
        Program instance =
            Program.java(Instance.class, store.name(), backend.address(), id, directory);
        instances.add(
            processes.start(store.name() + " " + id, instance.options("-Xmx1g", jvmOptions)));
      }
      return measure(instances);
    } finally {
      backend.stop().run();
    }
  }

  private Run measure(List<ChildProcess> instances) {
    long[] before = numbers(instances, "heap");
    ask(instances, "declare " + jobs + " " + period);
    long millis = period.toMillis();
    long first = (System.currentTimeMillis() / millis + 1 + warmUp) * millis;
    List<Long> timed = LongStream.range(0, ticks).mapToObj(i -> first + i * millis).toList();
    // The jobs should be idle by then, and the heap is read before the next tick.
    long idle = millis * 4 / 5;
    List<Double> cpu = new ArrayList<>();
    double previous = cpuSecondsAt(first - millis + idle);
    for (long tick : timed) {
      double total = cpuSecondsAt(tick + idle);
      cpu.add(total - previous);
      previous = total;
    }
    List<String> starts = ask(instances, "starts");
    long[] after = numbers(instances, "heap");
    return new Run(
        new Starts(parse(starts), jobs),
        timed,
        cpu,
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

  private static String row(String store, Run run, Run reference) {
    double[] delays = run.lastDelays();
    double[] base = reference.lastDelays();
    double[] ratios =
        IntStream.range(0, delays.length).mapToDouble(i -> delays[i] / base[i]).toArray();
    return Tables.row(
        store,
        Tables.spread(delays, 0),
        run.equals(reference) ? "" : Tables.ratio(Estimate.of(ratios)),
        Tables.spread(run.cpuSeconds.stream().mapToDouble(seconds -> seconds).toArray(), 1),
        Long.toString(run.starts.lostLeases()),
        Long.toString(run.missed()),
        Long.toString(run.starts.repeated()),
        Long.toString(run.threads),
        Tables.number(run.heapPerJob / 1e3, 1));
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(requireNonNull(spec).commandLine(), message);
    }
  }
}
