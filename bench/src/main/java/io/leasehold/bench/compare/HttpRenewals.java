package io.leasehold.bench.compare;

import io.leasehold.bench.compare.HttpHolders.Results;
import io.leasehold.bench.process.SystemGuard;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.server.node.NodeLog;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares renewals over HTTP. Every store gets the same client and the same phases.
 *
 * <p>Each store has three members with default JVM options. Leasehold's election timeout is 400 ms.
 * The holders are spread evenly over the members, on persistent plaintext HTTP/1.1 connections.
 *
 * <p>In the saturated phase, each holder renews as soon as it has a response, and the TTL is 12
 * hours. After a warm-up, the stores alternate for six rounds of 2 s. The ratio is the median of
 * the rounds' ratios. In the paced phase, new leases are renewed every 3.3 s for 20 s, at first
 * beside the other holders' acquires. A lease counts as lost if the store says so, or if 10 s pass
 * without a confirmed renewal.
 *
 * <p>The warm-up is short for three JVMs on two cores, so compilation may take CPU time from either
 * store's rounds. A slower disk would affect only Leasehold's renewals. etcd's gRPC streams, which
 * its own clients use, are not measured.
 */
@Command(
    name = "HttpRenewals",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measure renewals over HTTP, saturated and paced. Exits 1 if a lease was lost.")
public final class HttpRenewals implements Callable<Integer> {

  private static final Duration PACED_TTL = Duration.ofSeconds(10);
  private static final int WARM_UP_TURNS = 4;

  @Option(names = "--without-peers", description = "Measures only the builds of Leasehold.")
  private boolean withoutPeers;

  @Option(names = "--holders", description = "Holders per store, each with one lease.")
  private int holders = 1_000;

  @Option(names = "--warm-up", description = "Seconds of saturated warm-up per store.")
  private int warmUp = 24;

  @Option(names = "--rounds", description = "Rounds per store. An interval needs six.")
  private int rounds = 6;

  @Option(names = "--window", description = "Measured seconds per round.")
  private int window = 2;

  @Option(names = "--paced", description = "Seconds of paced renewals at a TTL of 10 s.")
  private int paced = 20;

  @Option(
      names = "--build",
      paramLabel = "NAME=JAR",
      description = "Another build's cluster-harness.jar, as an extra store. Repeatable.")
  private Map<String, String> builds = new LinkedHashMap<>();

  private record Measured(
      String store,
      HttpCluster cluster,
      HttpHolders holders,
      Results saturated,
      List<Double> rates) {}

  public static void main(String[] args) {
    NodeLog.errorsOnly();
    // etcd would otherwise outlive an interrupted run.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    System.exit(SystemGuard.posix(new CommandLine(new HttpRenewals())).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    if (IntStream.of(holders, rounds, window, paced).anyMatch(value -> value < 1)) {
      throw new CommandLine.ParameterException(
          new CommandLine(this), "--holders, --rounds, --window and --paced must be at least 1");
    }
    List<Candidate> candidates =
        Candidate.of(
            withoutPeers ? List.of(new LeaseholdStore()) : Store.all(),
            builds,
            new CommandLine(this));
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    List<Measured> stores = new ArrayList<>();
    WorkFolder folder = WorkFolder.create("http-renewals");
    try {
      for (Candidate store : candidates) {
        store
            .store()
            .startHttp(
                Files.createDirectory(folder.path().resolve(store.name())), store.classPath())
            .ifPresent(
                cluster ->
                    stores.add(
                        new Measured(
                            store.name(),
                            cluster,
                            new HttpHolders(vertx, cluster, holders),
                            new Results(),
                            new ArrayList<>())));
      }
      saturate(stores);
      printRates(stores);
      return paceAndReport(stores) == 0 ? 0 : 1;
    } finally {
      var unused = vertx.close();
      stores.forEach(each -> each.cluster().close());
      folder.close();
    }
  }

  private void saturate(List<Measured> stores) {
    stores.forEach(each -> each.holders().prepare());
    // In turns, so that all stores are equally warm when the rounds begin.
    for (int turn = 0; turn < WARM_UP_TURNS; turn++) {
      for (Measured each : stores) {
        each.holders()
            .saturate(Duration.ofSeconds(warmUp).multipliedBy(4).dividedBy(5 * WARM_UP_TURNS));
      }
    }
    List<Measured> order = new ArrayList<>(stores);
    for (int round = 1; round <= rounds; round++) {
      for (Measured each : order) {
        Results results = each.holders().saturate(Duration.ofSeconds(window));
        double rate = (double) results.nanos.getTotalCount() / window;
        each.saturated().add(results);
        each.rates().add(rate);
        System.err.println(
            "round " + round + ", " + each.store() + ": " + Tables.number(rate, 0) + "/s");
      }
      Collections.reverse(order);
    }
  }

  private void printRates(List<Measured> stores) {
    List<Double> own = stores.get(0).rates();
    System.out.print(Tables.header("Store", "Renewals/s", "Leasehold's ratio"));
    for (Measured each : stores) {
      double[] rates = each.rates().stream().mapToDouble(rate -> rate).toArray();
      double[] ratios =
          IntStream.range(0, rounds).mapToDouble(i -> own.get(i) / rates[i]).toArray();
      System.out.print(
          Tables.row(each.store(), Tables.spread(rates, 0), Tables.ratio(Estimate.of(ratios))));
    }
  }

  /** Returns the number of leases lost in either phase. */
  private int paceAndReport(List<Measured> stores) {
    System.out.print(
        "\n" + Tables.header("Phase", "Renewals", "p50, ms", "p99, ms", "Failed", "Lost"));
    int lost = 0;
    for (Measured each : stores) {
      print(each.store() + ", saturated", each.saturated());
      Results results = each.holders().pace(PACED_TTL, Duration.ofSeconds(paced));
      print(each.store() + ", paced", results);
      lost += each.saturated().lost.get() + results.lost.get();
      // Stop this cluster, because its expiring leases would disturb the next store's measurement.
      each.cluster().close();
    }
    return lost;
  }

  private static void print(String phase, Results results) {
    System.out.print(
        Tables.row(
            phase,
            Tables.number((double) results.nanos.getTotalCount(), 0),
            Tables.number(results.nanos.getValueAtPercentile(50) / 1e6, 1),
            Tables.number(results.nanos.getValueAtPercentile(99) / 1e6, 1),
            Integer.toString(results.errors.size()),
            results.lost.toString()));
    if (!results.errors.isEmpty()) {
      System.err.println(phase + ", first error: " + results.errors.peek());
    }
  }
}
