package io.leasehold.bench.compare;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.stats.Median;
import io.leasehold.harness.process.WorkFolder;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Measures latency as a multiple of a long round trip or sync, which dwarfs the CPU time.
 *
 * <p>Each store runs alone, with three members and a fourth JVM for its clients. After 30 s of
 * warm-up, each row has a round to warm up and three of 1.5 s. A cell is the median of the rounds'
 * medians, with their range. The JVMs are not fully warm, unless {@code --hot} first alternates
 * {@code remote-64} with the selected rows of one client, without delays. The warm-up then lets the
 * members notice the delays.
 *
 * <p>All delays apply between any two processes. One client of the leader makes one uncontended
 * call at a time, except in three rows. In {@code follower-40}, 40 clients of one follower acquire,
 * release and pause for up to 0.5 s. In {@code http-renewal}, the leader gets 50 renewals a second,
 * at random times. {@code remote-64} is the mean time of a cycle in {@link Compare}'s row of that
 * name; it runs only on request, because it warms the JVMs. {@code connect} creates a client in a
 * running JVM, without TLS. ZooKeeper's read asks no quorum, and is not linearizable. Its locks are
 * Curator's.
 */
@Command(
    name = "round-trips",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Measure latency in round trips, in fsyncs, and between zones. Exits 1 if a row fails.")
public final class RoundTrips implements Callable<Integer> {

  private static final int HTTP_RENEWALS_PER_SECOND = 50;
  private static final int BUSY_CLIENTS = 8;

  /**
   * The delays, and the milliseconds that count as one unit. A cluster passes through them in this
   * order, because members notice a shorter round trip at once, but a longer one only slowly.
   */
  enum Setting {
    REGIONS(80, 0, 80, "Round trips of 80 ms"),
    DISKS(0, 50, 50, "Fsyncs of 50 ms"),
    ZONES(2, 2, 1, "Milliseconds, with round trips and fsyncs of 2 ms");

    final int roundTrip;
    final int sync;
    final int unit;
    final String title;

    Setting(int roundTrip, int sync, int unit, String title) {
      this.roundTrip = roundTrip;
      this.sync = sync;
      this.unit = unit;
      this.title = title;
    }

    void applyTo(LoopbackDelays delays) throws IOException {
      delays.add(Duration.ofMillis(roundTrip), Duration.ofMillis(sync));
    }
  }

  @Option(names = "--stores", split = ",", paramLabel = "STORE", description = "Stores to measure.")
  private List<String> stores = new ArrayList<>(available().map(Store::name).toList());

  @Option(
      names = "--build",
      paramLabel = "NAME=JAR",
      description = "Another build's cluster-harness.jar, as an extra store. Repeatable.")
  private Map<String, String> builds = new LinkedHashMap<>();

  @Option(names = "--settings", split = ",", paramLabel = "SETTING", description = "Delays to use.")
  private List<Setting> settings = new ArrayList<>(List.of(Setting.values()));

  @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Operations to measure.")
  private List<LatencyRow> rows =
      new ArrayList<>(EnumSet.complementOf(EnumSet.of(LatencyRow.REMOTE_64)));

  @Option(names = "--rounds", description = "Rounds per row, after one to warm up.")
  private int rounds = 3;

  @Option(names = "--duration", description = "Measured time per round.", defaultValue = "1500ms")
  private Duration duration = Duration.ZERO;

  @Option(names = "--warm-up", description = "Warm-up per cluster.", defaultValue = "30s")
  private Duration warmUp = Duration.ZERO;

  @Option(
      names = "--hot",
      paramLabel = "DURATION",
      description = "Closed-loop calls without delays per cluster, before the warm-up.",
      defaultValue = "0s")
  private Duration hot = Duration.ZERO;

  @Spec private @Nullable CommandSpec spec;

  /** Each round's median in milliseconds, by setting, row and store. */
  private final Map<Cell, double[]> results = new HashMap<>();

  private record Cell(Setting setting, LatencyRow row, String store) {}

  private static Stream<Store> available() {
    return Store.all().stream().filter(Store::hasClients);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine cli = requireNonNull(spec).commandLine();
    List<Store> selected = available().filter(store -> stores.contains(store.name())).toList();
    if (selected.size() < stores.stream().distinct().count()) {
      throw new ParameterException(
          cli,
          "Unknown store in %s; choose from %s, or build with -Ppeers"
              .formatted(stores, available().map(Store::name).toList()));
    }
    if (rounds < 1 || duration.isZero()) {
      throw new ParameterException(cli, "--rounds and --duration must be positive");
    }
    List<Candidate> candidates = Candidate.of(selected, builds, cli);
    Path folder = LoopbackDelays.inheritedFolder().orElse(null);
    if (folder != null) {
      return measureAll(candidates, folder) ? 0 : 1;
    }
    WorkFolder work = WorkFolder.create("round-trips");
    if (LoopbackDelays.relaunch(work.path(), cli).start().waitFor() != 0) {
      System.out.println("Some rows are missing; see the logs in " + work.path());
      return 1;
    }
    work.close();
    return 0;
  }

  private boolean measureAll(List<Candidate> candidates, Path folder)
      throws IOException, InterruptedException {
    LoopbackDelays delays = new LoopbackDelays(folder);
    settings = settings.stream().distinct().sorted().toList();
    boolean complete = true;
    for (Candidate candidate : candidates) {
      try {
        measureClients(candidate, Files.createTempDirectory(folder, "clients"), delays);
        if (rows.contains(LatencyRow.HTTP_RENEWAL)) {
          measureHttp(candidate, Files.createTempDirectory(folder, "http"), delays);
        }
      } catch (IOException | RuntimeException e) {
        System.out.println(candidate.name() + " failed: " + e + "\n");
        complete = false;
      }
    }
    settings.forEach(setting -> System.out.println(table(setting, candidates)));
    return complete;
  }

  private void measureClients(Candidate candidate, Path folder, LoopbackDelays delays)
      throws IOException, InterruptedException {
    List<LatencyRow> supported =
        rows.stream()
            .filter(row -> row != LatencyRow.HTTP_RENEWAL)
            .filter(row -> !row.isRecipe() || candidate.store().hasRecipes())
            .toList();
    if (supported.isEmpty()) {
      return;
    }
    settings.getFirst().applyTo(delays);
    try (Cluster cluster =
        new Cluster(candidate, new Cluster.Load(duration, BUSY_CLIENTS, false, 0))) {
      cluster.start(folder, List.of(Scenario.REMOTE_64));
      var unusedFirst = cluster.runLatency(LatencyRow.READ, 0);
      heat(delays, () -> callWithoutPauses(cluster, supported));
      var _ = cluster.runLatency(LatencyRow.FOLLOWER_40, (int) warmUp.dividedBy(duration));
      for (Setting setting : settings) {
        setting.applyTo(delays);
        for (LatencyRow row : supported) {
          record(
              new Cell(setting, row, candidate.name()),
              row == LatencyRow.REMOTE_64 ? cycleMillis(cluster) : cluster.runLatency(row, rounds));
        }
      }
    }
  }

  private interface Pass {
    void run() throws IOException, InterruptedException;
  }

  private void heat(LoopbackDelays delays, Pass pass) throws IOException, InterruptedException {
    if (hot.isZero()) {
      return;
    }
    delays.set(false, false);
    for (long end = System.nanoTime() + hot.toNanos(); System.nanoTime() < end; ) {
      pass.run();
    }
    settings.getFirst().applyTo(delays);
  }

  private static void callWithoutPauses(Cluster cluster, List<LatencyRow> rows)
      throws IOException, InterruptedException {
    var unusedSample = cluster.measure(Scenario.REMOTE_64);
    for (LatencyRow row : rows) {
      if (row != LatencyRow.REMOTE_64 && row != LatencyRow.FOLLOWER_40) {
        var _ = cluster.runLatency(row, 1);
      }
    }
  }

  private double[] cycleMillis(Cluster cluster) throws IOException, InterruptedException {
    var _ = cluster.measure(Scenario.REMOTE_64);
    double[] millis = new double[rounds];
    for (int i = 0; i < rounds; i++) {
      Sample sample = cluster.measure(Scenario.REMOTE_64);
      if (sample.leaderChanged() || sample.failures() > 0) {
        throw new IOException(sample.leaderChanged() ? "the leader changed" : sample.error());
      }
      millis[i] = 1e3 * Scenario.REMOTE_64.callers / sample.perSecond();
    }
    return millis;
  }

  private void measureHttp(Candidate candidate, Path folder, LoopbackDelays delays)
      throws IOException, InterruptedException {
    settings.getFirst().applyTo(delays);
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    try (HttpCluster cluster =
        candidate.store().startHttp(folder, candidate.classPath()).orElse(null)) {
      if (cluster == null) {
        return;
      }
      HttpHolders holders = new HttpHolders(vertx, cluster, 2 * HTTP_RENEWALS_PER_SECOND);
      holders.prepare();
      heat(delays, () -> holders.saturate(duration));
      SplittableRandom random = new SplittableRandom(1);
      Function<Duration, Double> median =
          length -> Median.of(holders.renewOnLeader(HTTP_RENEWALS_PER_SECOND, length, random));
      var _ = median.apply(warmUp);
      for (Setting setting : settings) {
        setting.applyTo(delays);
        record(
            new Cell(setting, LatencyRow.HTTP_RENEWAL, candidate.name()),
            DoubleStream.generate(() -> median.apply(duration))
                .limit(1L + rounds)
                .skip(1)
                .toArray());
      }
    } finally {
      var _ = vertx.close();
    }
  }

  private void record(Cell cell, double[] millis) {
    results.put(cell, millis);
    System.err.println(
        "%s, %s, %s: %s ms"
            .formatted(
                cell.store(),
                cell.setting(),
                cell.row(),
                Arrays.stream(millis).mapToObj(each -> Tables.number(each, 1)).toList()));
  }

  private String table(Setting setting, List<Candidate> candidates) {
    Stream<String> names = candidates.stream().map(Candidate::name);
    StringBuilder text =
        new StringBuilder(
            Tables.header(
                Stream.concat(Stream.of(setting.title + (hot.isZero() ? "" : ", hot")), names)
                    .toArray(String[]::new)));
    for (LatencyRow row : rows) {
      List<String> cells = new ArrayList<>(List.of("`" + row + "`"));
      for (Candidate candidate : candidates) {
        double[] millis = results.get(new Cell(setting, row, candidate.name()));
        cells.add(
            millis == null
                ? ""
                : Tables.spread(
                    Arrays.stream(millis).map(each -> each / setting.unit).toArray(),
                    setting.unit == 1 ? 1 : 2));
      }
      text.append(Tables.row(cells.toArray(String[]::new)));
    }
    return text.toString();
  }
}
