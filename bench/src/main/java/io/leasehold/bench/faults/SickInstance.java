package io.leasehold.bench.faults;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.process.CpuLimit;
import io.leasehold.harness.chaos.FaultNotPossibleException;
import io.leasehold.harness.chaos.Shims;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Makes the leading instance sick, or all three. Each instance embeds a member at its defaults,
 * holds ten leases with a TTL of 10 s, and takes five short locks a second.
 */
@Command(name = "sick", description = "What a sick instance costs the others. Needs root.")
final class SickInstance extends FaultBenchmark {

  enum Fault {
    /** The leader's console blocks, and then a timed lease of another instance expires. */
    CONSOLE,
    /** The leader's syncs stall, and so does its log file. */
    VOLUME,
    /** The leader's application runs busy threads. */
    BUSY,
    ALL_BUSY,
    /** Each application has 2,000 callers that never pause. */
    ALL_OVERLOADED,
    /** Every sync takes a further 700 ms. */
    ALL_SLOW_DISKS
  }

  private static final String SICK = "n1";
  private static final List<String> HEALTHY = Cluster.others(SICK);
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final List<Integer> BUSY_THREADS = List.of(25, 50, 100);

  /** Long enough for all holders to start, and for the members to count as fit again. */
  private static final Duration REST = Duration.ofSeconds(4);

  @Option(names = "--faults", split = ",", description = "${COMPLETION-CANDIDATES}.")
  List<Fault> faults = List.of(Fault.values());

  @Option(names = "--ratis", split = ",", description = "Ratis' log levels while a log blocks.")
  List<String> ratisLevels = List.of("ERROR", "INFO");

  @Option(names = "--duration", description = "Length of each fault.")
  Duration duration = Duration.ofSeconds(12);

  @Option(names = "--cores", description = "CPU limit of an instance with busy threads.")
  double cores = 0.5;

  @Option(
      names = "--mixed",
      paramLabel = "NODE",
      split = ",",
      description =
          "Only these nodes run the subject, and the others run the current build. n1 leads.")
  List<String> mixed = Cluster.IDS;

  SickInstance() {
    super(1);
  }

  @Override
  void measure(List<Subject> subjects, Path work) throws IOException, FaultNotPossibleException {
    if (!Cluster.IDS.containsAll(mixed)) {
      throw usage("Unknown node in " + mixed + "; choose from " + Cluster.IDS);
    }
    Shims shims = Shims.compile(work);
    for (Subject subject : subjects) {
      ShimmedDisks disks = new ShimmedDisks(shims, work.resolve(subject.name()));
      try (CpuLimit first = new CpuLimit("n1", cores);
          CpuLimit second = new CpuLimit("n2", cores);
          CpuLimit third = new CpuLimit("n3", cores);
          Cluster cluster = closeLater(new Cluster(subject, disks.directory(), disks))) {
        for (String id : Cluster.IDS) {
          cluster.launch(id, mixed.contains(id) ? subject : Subject.CURRENT);
        }
        Cluster.IDS.forEach(cluster::awaitServing);
        Run run = new Run(cluster, disks, Map.of("n1", first, "n2", second, "n3", third));
        // In this order, because a CPU limit stays.
        for (Fault fault : faults.stream().sorted().toList()) {
          boolean logs = fault == Fault.CONSOLE || fault == Fault.VOLUME;
          for (String level : logs ? ratisLevels : List.of("ERROR")) {
            String name = fault.name().toLowerCase(Locale.ROOT).replace('_', ' ');
            String row = subject.name() + ", " + name + (logs ? ", Ratis at " + level : "");
            for (int round = 0; round < rounds; round++) {
              measure(run, fault, level, round, row);
            }
          }
        }
      }
    }
  }

  private record Run(Cluster cluster, ShimmedDisks disks, Map<String, CpuLimit> limits) {}

  private void measure(Run run, Fault fault, String ratisLevel, int round, String row)
      throws IOException, FaultNotPossibleException {
    Cluster cluster = run.cluster();
    Cluster.IDS.forEach(cluster::awaitServing);
    cluster.makeLeader(SICK);
    for (String id : Cluster.IDS) {
      cluster.ask(id, "console " + ratisLevel);
      cluster.ask(id, "lost");
      cluster.ask(id, "hold 10 " + TTL);
      cluster.ask(id, "probe " + Duration.ofMillis(200));
    }
    Patience.rest(REST);
    long term = cluster.term();

    inject(run, fault, BUSY_THREADS.get(round % BUSY_THREADS.size()));
    Patience.rest(duration);
    long pause = HEALTHY.stream().mapToLong(id -> cluster.ask(id, "end-probe")).max().orElseThrow();
    for (String id : Cluster.IDS) {
      run.disks().slow(id, Duration.ZERO);
    }
    cluster.ask(SICK, "end-probe");

    results.sample(row, "No lock for, s", pause / 1e9, 1);
    results.count(
        row, "Lost of 20 a round", HEALTHY.stream().mapToLong(id -> cluster.ask(id, "lost")).sum());
    results.count(row, "New terms", cluster.term() - term);
  }

  private void inject(Run run, Fault fault, int threads)
      throws IOException, FaultNotPossibleException {
    Cluster cluster = run.cluster();
    for (String id : fault.compareTo(Fault.BUSY) <= 0 ? List.of(SICK) : Cluster.IDS) {
      switch (fault) {
        case CONSOLE -> {
          cluster.ask(id, "block-console " + duration);
          cluster.ask(HEALTHY.getFirst(), "timed " + Duration.ofSeconds(1));
        }
        case VOLUME -> {
          cluster.ask(id, "block-console " + duration);
          run.disks().slow(id, duration);
        }
        case BUSY, ALL_BUSY -> {
          requireNonNull(run.limits().get(id)).add(cluster.node(id).pid());
          cluster.ask(id, "spin " + threads + " " + duration);
        }
        case ALL_OVERLOADED -> {
          requireNonNull(run.limits().get(id)).add(cluster.node(id).pid());
          cluster.ask(id, "flood 2000 " + duration);
        }
        case ALL_SLOW_DISKS -> run.disks().slow(id, Duration.ofMillis(700));
      }
    }
  }
}
