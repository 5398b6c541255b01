package io.leasehold.bench.clients;

import io.leasehold.bench.clients.HttpFleet.Tally;
import io.leasehold.bench.clients.HttpLink.Outcome;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Program;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures whether HTTP holders keep their leases beside many pollers, and in an HTTPS failover.
 *
 * <p>Each row starts three new servers with default options, and 30 holders that renew with a TTL
 * of 10 s. In {@code pollers}, 1,500 callers connect within a second, and try a held lease once a
 * second for 32 s. In {@code https}, 1,000 more holders arrive within 20 s. The certificate is RSA
 * 2048, and no TLS session is resumed. Once all hold, or at the time limit, the leader is killed,
 * and the run continues for 32 s.
 *
 * <p>Holders keep two connections by default. With a single one, they close it when a renewal fails
 * or takes 2 s, and try the next member. A holder whose own deadline passes counts as a loss. The
 * probes are those of docs/deploy/members.yaml, each on a new connection. All callers run on one
 * thread, on the members' cores. If that thread's lag is seconds, it can itself cause losses.
 */
@Command(
    name = "http-fleet",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    sortOptions = false,
    description =
        "Exits with 1 if a holder loses or lacks its lease or a pod would be restarted, and with 2 if a run fails.",
    exitCodeOnExecutionException = 2)
public final class HttpFleets implements Callable<Integer> {

  private static final int MEMBERS = 3;
  static final int ESTABLISHED = 30;
  private static final Duration ARRIVAL = Duration.ofSeconds(20);
  private static final Duration START_LIMIT = Duration.ofMinutes(1);

  /** The command of docs/http.md. */
  private static final String NEW_CERTIFICATE =
      "openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=localhost"
          + " -addext subjectAltName=DNS:localhost -keyout https.key -out https.crt";

  enum Row {
    POLLERS,
    HTTPS
  }

  @Option(
      names = "--rows",
      split = ",",
      description = "Any of pollers and https, each on new JVMs.")
  List<Row> rows = List.of(Row.values());

  @Option(names = "--pollers", description = "Callers that try a held lease once a second.")
  int pollers = 1_500;

  @Option(names = "--newcomers", description = "HTTPS holders that arrive within 20 s.")
  int newcomers = 1_000;

  @Option(names = "--connections", description = "Each holder's: ${COMPLETION-CANDIDATES}.")
  HttpHolder.Connections connections = HttpHolder.Connections.STANDBY;

  @Option(
      names = "--seconds",
      description = "Duration of the polling, and of the leader's absence.")
  int seconds = 32;

  @Option(names = "--limit", description = "Seconds that the kill waits for late newcomers.")
  int limitSeconds = 60;

  @Option(names = "--jar", description = "Runs the members from this cluster-harness.jar.")
  @Nullable String jar;

  @Option(names = "--jvm-option", description = "Option for the members; {} is the id. Repeatable.")
  List<String> jvmOptions = new ArrayList<>();

  @Override
  public Integer call() throws IOException, JMException {
    if (jar != null && !ClassPaths.hasLeasehold(jar)) {
      System.err.println("No Leasehold classes in '" + jar + "'; name a cluster-harness.jar");
      return 2;
    }
    disableOptimizingCompiler();
    System.out.println(
        "| Phase | Took, s | Holding at the end | Losses | Of the first 30 | Least validity left, s | Connections opened"
            + " | 200 / 503 / handshake rejected / timeout / broken | Failed `/live` | Failed `/health`"
            + " | Callers' lag, s | CPU (JIT), s |");
    System.out.println("| --- | --: | --: | --: | --: | --: | --: | --- | --- | --- | --: | --- |");
    List<Path> kept = new ArrayList<>();
    for (Row row : rows) {
      WorkFolder folder = WorkFolder.create("http-fleets");
      Run run = new Run(folder.path());
      try (run) {
        run.measure(row);
      } catch (IOException | IllegalStateException e) {
        System.err.printf("%nThe run failed: %s%nData and logs: %s%n", e, folder.path());
        return 2;
      }
      if (run.missed) {
        kept.add(folder.path());
      } else {
        folder.close();
      }
    }
    kept.forEach(folder -> System.out.printf("%nTarget missed. Data and logs: %s%n", folder));
    return kept.isEmpty() ? 0 : 1;
  }

  /** In this JVM, C2 would take as much CPU time from the members as all callers together. */
  private static void disableOptimizingCompiler() throws IOException, JMException {
    try (WorkFolder folder = WorkFolder.create("directives")) {
      Path file = folder.path().resolve("c1.json");
      Files.writeString(file, "[{match: \"*.*\", c2: {Exclude: true}}]");
      ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "compilerDirectivesAdd",
              new Object[] {new String[] {file.toString()}},
              new String[] {String[].class.getName()});
    }
  }

  /** One row on its own members. */
  private final class Run implements AutoCloseable {

    private final Path folder;
    private final LocalCluster cluster;
    private final CpuAccounts cpu = new CpuAccounts();
    private long phaseStart;
    private boolean missed;

    Run(Path folder) {
      this.folder = folder;
      this.cluster =
          LocalCluster.of(
              NodePlan.cluster("bench", folder, MEMBERS, NodePlan.DEFAULT_ELECTION, List.of()));
    }

    void measure(Row row) throws IOException {
      Path certificate = row == Row.HTTPS ? enableHttps() : null;
      cluster.with((id, node) -> node.options(Build.options(jvmOptions, id)));
      cluster.with((_, node) -> Optional.ofNullable(jar).map(Path::of).ifPresent(node::jar));
      cluster.launchAll();
      List<Integer> ports =
          cluster.ids().stream().map(id -> cluster.plan(id).http().port()).toList();
      try (HttpFleet fleet = new HttpFleet(ports, certificate)) {
        establish(fleet);
        if (row == Row.POLLERS) {
          fleet.addPollers(pollers);
          Patience.rest(Duration.ofSeconds(seconds));
          report("pollers", fleet, ESTABLISHED);
          return;
        }
        int all = ESTABLISHED + newcomers;
        fleet.addHolders(newcomers, ARRIVAL, connections);
        Patience.rest(ARRIVAL);
        missed |=
            !await(Duration.ofSeconds(limitSeconds), () -> fleet.count(HttpHolder::check) == all);
        int leader = Patience.until("a leader", START_LIMIT, () -> leader(fleet));
        report("https: arrival", fleet, all);
        fleet.stopProbing(leader);
        cpu.remove(id(leader));
        cluster.kill(id(leader));
        Patience.rest(Duration.ofSeconds(seconds));
        report("https: " + id(leader) + " killed", fleet, all);
      }
    }

    /** Waits for the members, and for the first holders' first renewals. */
    private void establish(HttpFleet fleet) throws IOException {
      for (int i = 0; i < MEMBERS; i++) {
        int member = i;
        if (!await(
            START_LIMIT, () -> fleet.request(member, "/health", "").outcome() == Outcome.OK)) {
          throw new IllegalStateException(id(member) + " did not become ready");
        }
        cpu.add(id(i), cluster.process(id(i)).pid());
      }
      cpu.add("callers", ProcessHandle.current().pid());
      fleet.addHolders(ESTABLISHED, HttpHolder.TTL.dividedBy(3), connections);
      Patience.rest(HttpHolder.TTL.multipliedBy(2).dividedBy(3));
      if (!await(START_LIMIT, () -> fleet.count(HttpHolder::check) == ESTABLISHED)) {
        throw new IllegalStateException("The first holders did not get their leases");
      }
      var unusedTally = fleet.endPhase();
      var unusedCpu = cpu.take();
      fleet.startProbes();
      phaseStart = System.nanoTime();
    }

    private void report(String phase, HttpFleet fleet, int holders) throws IOException {
      long holding = fleet.count(HttpHolder::check);
      Tally tally = fleet.endPhase();
      long now = System.nanoTime();
      System.out.printf(
          Locale.ROOT,
          "| %s | %.0f | %d of %d | %d | %d | %.1f | %d | %s | %d of %d%s | %d of %d%s | %.1f | %s |%n",
          phase,
          (now - phaseStart) / 1e9,
          holding,
          holders,
          tally.lost.size(),
          tally.lostByFirst.size(),
          tally.leastValidityNanos == Long.MAX_VALUE
              ? 0
              : Math.max(0, tally.leastValidityNanos) / 1e9,
          tally.connections,
          Arrays.stream(Outcome.values())
              .map(outcome -> tally.outcomes.getOrDefault(outcome, 0).toString())
              .collect(Collectors.joining(" / ")),
          tally.live.failed,
          tally.live.completed,
          tally.live.reachedThreshold ? ", restart" : "",
          tally.health.failed,
          tally.health.completed,
          tally.health.reachedThreshold ? ", unready" : "",
          tally.lagNanos / 1e9,
          cpu.take());
      phaseStart = now;
      missed |= holding < holders || !tally.lost.isEmpty() || tally.live.reachedThreshold;
    }

    /** Makes the members serve HTTPS, and returns their certificate. */
    private Path enableHttps() throws IOException {
      Program.of(List.of(NEW_CERTIFICATE.split(" "))).in(folder).output();
      Path certificate = folder.resolve("https.crt");
      cluster.with((_, node) ->
          node.arguments(
              "--http-tls-certificate",
              certificate,
              "--http-tls-key",
              folder.resolve("https.key")));
      return certificate;
    }

    private String id(int member) {
      return cluster.ids().get(member);
    }

    @Override
    public void close() {
      cluster.killAll();
      cluster.close();
    }
  }

  private static Optional<Integer> leader(HttpFleet fleet) {
    return IntStream.range(0, MEMBERS)
        .boxed()
        .filter(
            i -> fleet.request(i, "/status", "").body().path("role").asString().equals("LEADER"))
        .findFirst();
  }

  /** Returns false if the condition is not met in time. */
  private static boolean await(Duration limit, BooleanSupplier condition) {
    return Patience.occurs(limit, Duration.ofMillis(250), condition);
  }
}
