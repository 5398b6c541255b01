package io.leasehold.bench.load;

import io.leasehold.bench.cluster.Place;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.internal.text.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Reads what is to be measured from the command line, has it measured, and prints it. */
@Command(
    name = "load",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true,
    description = {
      "Run load against a three-node cluster on loopback, with the log synced to disk.",
      "Progress goes to standard error, results to standard output."
    })
final class LoadCommand implements Callable<Integer> {

  private static final Path MEMORY = Path.of("/dev/shm");

  @Spec private CommandSpec spec;

  @Option(
      names = "--callers",
      split = ",",
      paramLabel = "N",
      defaultValue = "1,8,64,256",
      description = "concurrent caller counts, one lease per caller (${DEFAULT-VALUE})")
  private List<Integer> callers;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = DurationOption.class,
      description = "duration of each measurement (${DEFAULT-VALUE})")
  private Duration duration;

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      defaultValue = "5s",
      converter = DurationOption.class,
      description =
          "warm-up per measurement, plus three times that on a new cluster (${DEFAULT-VALUE})")
  private Duration warmUp;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "1",
      description = "number of rounds over all stores; the median is reported (1)")
  private int rounds;

  @Option(names = "--embedded", description = "run all three nodes in this JVM")
  private boolean embedded;

  @Option(
      names = "--processes",
      description = "run three processes, with the callers in one of them (default)")
  private boolean processes;

  @Option(
      names = "--place",
      split = ",",
      paramLabel = "PLACE",
      defaultValue = "leader,follower",
      description = "node that runs the callers: leader, follower or both (${DEFAULT-VALUE})")
  private List<String> places;

  @Option(
      names = "--style",
      paramLabel = "STYLE",
      defaultValue = "THREADS",
      description = "blocking or asynchronous callers: ${COMPLETION-CANDIDATES}")
  private CallerStyle style;

  @Option(names = "--no-cycles", description = "skip the acquire and release cycles")
  private boolean noCycles;

  @Option(
      names = "--no-floor",
      description = "skip the floor, a minimal replicated log used as a baseline")
  private boolean noFloor;

  @Option(
      names = "--rates",
      split = ",",
      paramLabel = "N",
      description = "measure an open loop of N arrivals per second")
  private List<Integer> rates = new ArrayList<>();

  @Option(
      names = "--arrival-callers",
      paramLabel = "N",
      defaultValue = "256",
      description = "maximum concurrent arrivals; the rest queue (${DEFAULT-VALUE})")
  private int arrivalCallers;

  @Option(
      names = "--waiters",
      split = ",",
      paramLabel = "N",
      description = "measure hand-overs of one lease among N owners")
  private List<Integer> waiters = new ArrayList<>();

  @Option(
      names = "--idle",
      paramLabel = "N",
      defaultValue = "1000",
      description = "measure three idle processes holding N leases in total; 0 skips (1000)")
  private int idle;

  @Option(
      names = "--idle-duration",
      paramLabel = "TIME",
      defaultValue = "20s",
      converter = DurationOption.class,
      description = "duration of the idle measurement (${DEFAULT-VALUE})")
  private Duration idleDuration;

  @Option(
      names = "--settle",
      paramLabel = "TIME",
      defaultValue = "2m",
      converter = DurationOption.class,
      description = "wait for JIT compilation before the idle measurement (${DEFAULT-VALUE})")
  private Duration settle;

  @Option(
      names = "--renewals",
      split = ",",
      paramLabel = "N",
      description = "measure the idle cost when one process holds N leases")
  private List<Integer> renewals = new ArrayList<>();

  @Option(
      names = "--holder-kills",
      paramLabel = "N",
      defaultValue = "0",
      description = "kill a holder N times and measure the delay of the waiter's grant")
  private int holderKills;

  @Option(
      names = "--leader-kills",
      paramLabel = "N",
      defaultValue = "0",
      description = "kill the leader N times and measure the gap between acquires")
  private int leaderKills;

  @Option(
      names = "--starts",
      paramLabel = "N",
      defaultValue = "0",
      description = "start nodes N times and measure the time to the first lease")
  private int starts;

  @Option(
      names = "--recoveries",
      split = ",",
      paramLabel = "N",
      description = "measure the recovery of killed and wiped nodes with N leases held")
  private List<Integer> recoveries = new ArrayList<>();

  @Option(
      names = "--snapshots",
      split = ",",
      paramLabel = "N",
      description = "measure latency during snapshots with N leases held")
  private List<Integer> snapshots = new ArrayList<>();

  @Option(
      names = "--soak",
      paramLabel = "TIME",
      converter = DurationOption.class,
      description = "measure disk and heap under a load of unique names, and after --settle")
  private @Nullable Duration soak;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NAME",
      description = "other stores to measure in the same run; requires a build with -Ppeers")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--node-options",
      split = " ",
      paramLabel = "OPTIONS",
      defaultValue = "-Xmx512m",
      description = "JVM options of child processes, as one argument (${DEFAULT-VALUE})")
  private List<String> nodeOptions;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "parent of the data directories (default: the temporary directory)")
  private @Nullable Path folder;

  @Option(names = "--in-memory", description = "keep the logs in memory, on /dev/shm")
  private boolean inMemory;

  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "also write a PNG chart of the cycles")
  private @Nullable Path chart;

  @Option(names = "--json", description = "print one JSON object per line")
  private boolean json;

  @Override
  public Integer call() {
    if (embedded && processes) {
      throw wrong("--embedded and --processes are mutually exclusive");
    }
    if (embedded && (holderKills > 0 || leaderKills > 0)) {
      throw wrong("--holder-kills and --leader-kills need separate processes; omit --embedded");
    }
    if (inMemory && folder != null) {
      throw wrong("--in-memory and --dir are mutually exclusive");
    }
    if (chart != null && !chart.toString().endsWith(".png")) {
      throw wrong("--chart must name a .png file: " + chart);
    }
    List<Competitor> competitors = competitors();
    Report report = new Report(spec.commandLine().getOut(), json);
    try (WorkFolder probe = newFolder()) {
      report.print(Environment.describe(probe.path()));
    }
    if (!noCycles) {
      CycleRace race = new CycleRace(competitors, callers, style, warmUp, duration);
      race.run(rounds, this::newFolder).forEach(report::print);
      if (chart != null) {
        CycleChart.write(race.medians(), chart);
      }
    }
    if (!rates.isEmpty()) {
      ArrivalRace race = new ArrivalRace(competitors, rates, arrivalCallers, warmUp, duration);
      report.print(race.run(this::newFolder));
    }
    if (!waiters.isEmpty()) {
      HandOverRace race = new HandOverRace(competitors, waiters, warmUp, duration);
      report.print(race.run(this::newFolder));
    }
    if (holderKills > 0) {
      HolderKills kills = new HolderKills(nodeOptions, holderKills);
      places.forEach(place -> kills.measure(place(place), this::newFolder));
      report.print(kills.table());
    }
    if (leaderKills > 0) {
      report.print(new LeaderKills(nodeOptions, leaderKills).measure(this::newFolder));
    }
    if (starts > 0) {
      report.print(new StartTimes(nodeOptions, starts).measure(this::newFolder));
    }
    measureLongLife(report);
    IdleWatch watch = new IdleWatch(nodeOptions, settle, idleDuration);
    if (idle > 0) {
      watch.add(idle, 3, this::newFolder);
    }
    renewals.forEach(leases -> watch.add(leases, 1, this::newFolder));
    report.print(watch.table());
    return 0;
  }

  private void measureLongLife(Report report) {
    for (int leases : recoveries) {
      report.print(new Recoveries(nodeOptions, leases).measure(this::newFolder));
    }
    for (int leases : snapshots) {
      SnapshotPause pause = new SnapshotPause(nodeOptions, leases, warmUp, duration);
      report.print(pause.measure(rounds, this::newFolder));
    }
    if (soak != null) {
      report.print(new Soak(nodeOptions).measure(soak, settle, this::newFolder));
    }
  }

  private List<Competitor> competitors() {
    List<Competitor> competitors = new ArrayList<>();
    for (String text : places) {
      Place place = place(text);
      competitors.add(
          embedded ? OwnStore.embedded(place) : OwnStore.ofThreeProcesses(place, nodeOptions));
    }
    if (!noFloor) {
      competitors.add(embedded ? FloorStore.embedded() : FloorStore.ofThreeProcesses(nodeOptions));
    }
    List<Competitor> known = Competitor.peers();
    for (String name : peers) {
      competitors.add(
          known.stream()
              .filter(peer -> peer.name().equals(name))
              .findFirst()
              .orElseThrow(() -> wrong(unknownPeer(name, known))));
    }
    return inMemory ? competitors.stream().<Competitor>map(InMemory::new).toList() : competitors;
  }

  private static String unknownPeer(String name, List<Competitor> known) {
    return known.isEmpty()
        ? "this jar has no --peers adapters; run mvn -Ppeers package and use"
            + " bench/target/peers/benchmarks.jar"
        : "unknown peer "
            + name
            + "; expected one of "
            + known.stream().map(Competitor::name).toList();
  }

  private Place place(String text) {
    for (Place place : Place.values()) {
      if (place.toString().equals(text)) {
        return place;
      }
    }
    throw wrong("--place must be leader or follower: " + text);
  }

  private WorkFolder newFolder() {
    if (inMemory) {
      return WorkFolder.createIn(MEMORY, "bench");
    }
    return folder == null ? WorkFolder.create("bench") : WorkFolder.createIn(folder, "bench");
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private static final class DurationOption implements ITypeConverter<Duration> {

    @Override
    public Duration convert(String text) {
      try {
        return DurationText.parseMillis(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
