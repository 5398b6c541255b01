package io.leasehold.bench.compare;

import static java.util.Objects.requireNonNull;

import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The comparison's command line. Exits with 1 if a selected row could not be fully measured.
 *
 * <p>docs/internals/measuring.md has the method and the rows.
 *
 * <p>With {@code --held 1000000}, each cluster also holds that many other leases, a third on each
 * embedded member. Add {@code --jvm-option=-Xmx1g} for them.
 */
@Command(
    name = "compare",
    sortOptions = false,
    showDefaultValues = true,
    description = "Compares Leasehold with other stores in short, shuffled, paired rounds.")
public final class Compare implements Callable<Integer> {

  @Option(
      names = "--stores",
      split = ",",
      paramLabel = "STORE",
      description = "Stores to measure. The first is the reference for ratios.")
  private List<String> stores = new ArrayList<>(Store.all().stream().map(Store::name).toList());

  @Option(
      names = "--build",
      paramLabel = "NAME=CLASSPATH",
      description = "Another build of Leasehold, as an extra store. Repeatable.")
  private Map<String, String> builds = new LinkedHashMap<>();

  @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Scenarios to measure.")
  private List<Scenario> rows = new ArrayList<>(List.of(Scenario.values()));

  @Option(names = "--rounds", description = "Rounds per row. Intervals need at least 6.")
  private int rounds = 9;

  @Option(
      names = "--duration",
      description = "Measured time per store and round.",
      defaultValue = "600ms")
  private Duration duration = Duration.ZERO;

  @Option(names = "--warm-up", description = "Average warm-up per cluster.", defaultValue = "3m")
  private Duration warmUp = Duration.ZERO;

  @Option(names = "--cold-rounds", description = "New clusters per store in first-minute.")
  private int coldRounds = 3;

  @Option(
      names = "--cold-time",
      description = "Measured time of a new cluster.",
      defaultValue = "1m")
  private Duration coldTime = Duration.ZERO;

  @Option(names = "--connections", description = "Clients that the remote callers share.")
  private int connections = 8;

  @Option(names = "--blocking", description = "Give each caller a thread.")
  private boolean blocking;

  @Option(names = "--held", description = "Other leases that each cluster holds throughout.")
  private int held;

  @Option(
      names = "--jvm-option",
      paramLabel = "[STORE:]OPTION",
      description =
          "Option for the JVMs that run callers or embedded members; {} is the process name. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(names = "--seed", description = "Seed for the order of stores.")
  private long seed = 1;

  @Option(names = "--dir", description = "Parent of the data directories.")
  private Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = "--chart", description = "PNG file to write.")
  private Path chart = Path.of("comparison.png");

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    validate();
    long start = System.nanoTime();
    PrintWriter out = cli().getOut();
    Path folder =
        Files.createTempDirectory(Files.createDirectories(dir), "compare").toAbsolutePath();
    out.printf(
        Locale.ROOT,
        "%d CPUs, Linux %s, JDK %s; append and fdatasync %.2f ms (p50). ",
        Runtime.getRuntime().availableProcessors(),
        System.getProperty("os.version"),
        System.getProperty("java.version"),
        DiskProbe.appendMillis(folder));
    out.printf(
        Locale.ROOT,
        "Medians of %d rounds of %d ms, seed %d.%n"
            + "Each ratio is %s's figure divided by that store's, with its 95 %% interval.%n%n",
        rounds,
        duration.toMillis(),
        seed,
        stores.getFirst());
    boolean complete = measure(folder);
    out.println("Finished in " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s.");
    if (!complete) {
      out.println("Some rounds are missing; see the logs in " + folder);
      return 1;
    }
    WorkFolder.remove(folder);
    return 0;
  }

  private boolean measure(Path folder) throws IOException, InterruptedException {
    List<Candidate> candidates = new ArrayList<>();
    for (String name : names()) {
      Store store =
          Store.all().stream()
              .filter(each -> each.name().equals(name))
              .findFirst()
              .orElseGet(LeaseholdStore::new);
      List<String> options =
          jvmOptions.stream()
              .map(option ->
                  option.startsWith(name + ":") ? option.substring(name.length() + 1) : option)
              .filter(option -> option.startsWith("-"))
              .toList();
      candidates.add(new Candidate(name, store, builds.getOrDefault(name, ""), options));
    }
    var plan =
        new Comparison.Plan(
            candidates,
            rows.stream().distinct().sorted().toList(),
            new Cluster.Load(duration, connections, blocking, held),
            rounds,
            warmUp,
            coldRounds,
            coldTime,
            seed);
    return new Comparison(plan, folder, cli().getOut()).run(chart);
  }

  private List<String> names() {
    return Stream.concat(stores.stream(), builds.keySet().stream()).distinct().toList();
  }

  private void validate() {
    List<String> known = Store.all().stream().map(Store::name).toList();
    require(!stores.isEmpty(), "--stores is empty; choose from " + known);
    for (String name : stores) {
      require(
          known.contains(name) || builds.containsKey(name),
          "Unknown store '" + name + "'; choose from " + known + ", or build with -Ppeers");
    }
    Candidate.check(builds, cli());
    for (String option : jvmOptions) {
      require(
          option.startsWith("-")
              || names().stream().anyMatch(name -> option.startsWith(name + ":-")),
          "Invalid JVM option '"
              + option
              + "'; use -OPTION, or STORE:-OPTION with one of "
              + names());
    }
    require(held >= 0, "--held is " + held + "; use 0 or more");
    require(rounds >= 1 && rounds <= 1000, "--rounds is " + rounds + "; use 1 to 1000");
    require(
        coldRounds >= 1 && coldRounds <= 1000,
        "--cold-rounds is " + coldRounds + "; use 1 to 1000");
    require(
        coldTime.compareTo(FirstMinute.PERIOD) >= 0 && coldTime.toHours() < 1,
        "--cold-time is " + coldTime.toMillis() + "ms; use at least 100ms and less than 1h");
    require(
        connections >= 1 && connections <= 64, "--connections is " + connections + "; use 1 to 64");
    require(
        duration.toMillis() >= 50,
        "--duration is " + duration.toMillis() + "ms; use at least 50ms");
    require(
        !Files.isDirectory(chart) && Files.isWritable(chart.toAbsolutePath().resolveSibling(".")),
        "Cannot write the chart " + chart + "; name a file in a writable directory");
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(cli(), message);
    }
  }

  private CommandLine cli() {
    return requireNonNull(spec).commandLine();
  }
}
