package io.leasehold.bench.clients;

import io.leasehold.bench.process.ClassPaths;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures a fleet of remote clients at rest, in failovers and while more clients connect.
 *
 * <p>docs/internals/measuring.md has the scenarios. The clients connect 50 at a time, and a
 * scenario starts once the number of connections has not grown for 5 s. They share a certificate,
 * but each has its own TLS context, so none resumes another's session. Newcomers are created first,
 * and connect at their next retry once their seed's name becomes resolvable.
 *
 * <p>At rest, CPU time is measured over 10 s, and memory after a full GC. A rolling restart reports
 * the longest of its three times, each from a member's exit. Opened connections are the kernel's
 * count, which includes those between members and of other programs. Attempts also include refused
 * connections.
 *
 * <p>ZooKeeper's API does not expose pings, so each of its clients writes to a node every 3.3 s,
 * and these writes are timed like renewals. {@code --jvm-option=-DsyncLimit=1} makes its followers
 * wait only 2 s for a paused leader.
 */
@Command(
    name = "fleet",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    sortOptions = false,
    description =
        "Exits with 1 if a holder loses a lease outside a pause of all members, or a client is not served, and with 2 if a run fails.",
    exitCodeOnExecutionException = 2)
public final class ManyClients implements Callable<Integer> {

  @Option(
      names = "--scenarios",
      split = ",",
      description = "A sequence of ${COMPLETION-CANDIDATES}, in either case.")
  List<FleetRun.Scenario> scenarios =
      List.of(FleetRun.Scenario.REST, FleetRun.Scenario.KILL, FleetRun.Scenario.RESTART);

  @Option(names = "--clients", split = ",", description = "Numbers of holders, each on new JVMs.")
  List<Integer> counts = List.of(100, 1_000);

  @Option(names = "--at-once", description = "Holders that connect concurrently at the start.")
  int atOnce = 50;

  @Option(names = "--newcomers", description = "Clients that connect at once in that scenario.")
  int newcomers = 1_000;

  @Option(
      names = "--tls",
      arity = "0..1",
      paramLabel = "DIR",
      description =
          "Uses mutual TLS everywhere, with new certificates from openssl, or those that docs/deploy/secrets.sh wrote into DIR for: clients n1 n2 n3")
  @Nullable String tls;

  @Option(names = "--losses-only", description = "Skips the scenario rest.")
  boolean lossesOnly;

  @Option(
      names = "--stores",
      split = ",",
      description = "leasehold, zookeeper (with -Ppeers) or the name of a build.")
  List<String> stores = List.of(LeaseholdFleet.NAME);

  @Option(
      names = "--build",
      paramLabel = "NAME=CLASSPATH",
      description = "Another build of Leasehold, as an extra store. Repeatable.")
  Map<String, String> builds = new LinkedHashMap<>();

  @Option(names = "--rounds", description = "Runs per store and size, each on new JVMs.")
  int rounds = 1;

  @Option(
      names = "--settle",
      description =
          "A scenario starts once the number of connections has not grown for so many seconds.")
  int settleSeconds = 5;

  @Option(names = "--limit", description = "Seconds to wait for unserved clients in each phase.")
  int limitSeconds = 120;

  @Option(
      names = "--member-cpu",
      paramLabel = "CORES",
      description = "Limits each member's CPU time, as in a container. Needs root; 0 is no limit.")
  double memberCpu;

  @Option(
      names = "--jvm-option",
      description = "Option for members and clients; {} is the process name. Repeatable.")
  List<String> jvmOptions = new ArrayList<>();

  @Option(names = "--keep", description = "Keeps data and logs after a run without losses, too.")
  boolean keep;

  @Override
  public Integer call() {
    Map<String, Build> selected = new LinkedHashMap<>();
    try {
      counts.forEach(count -> requirePositive("--clients", count));
      Map.of(
              "--rounds",
              rounds,
              "--at-once",
              atOnce,
              "--newcomers",
              newcomers,
              "--limit",
              limitSeconds)
          .forEach(ManyClients::requirePositive);
      if (memberCpu != 0 && !(memberCpu >= 0.01)) {
        throw new IllegalArgumentException("--member-cpu is " + memberCpu + "; use at least 0.01");
      }
      Stream.concat(stores.stream(), builds.keySet().stream())
          .forEach(name -> selected.put(name, build(name)));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      return 2;
    }
    int exitCode = 0;
    for (int count : counts) {
      for (int round = 0; round < rounds; round++) {
        for (var store : selected.entrySet()) {
          exitCode = Math.max(exitCode, run(store.getKey(), store.getValue(), count));
        }
      }
    }
    return exitCode;
  }

  private static void requirePositive(String option, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(option + " is " + value + "; use at least 1");
    }
  }

  private Build build(String name) {
    String jars = builds.get(name);
    if (jars != null) {
      return Build.of(jars, jvmOptions);
    }
    if (FleetStore.named(name).isEmpty()) {
      throw new IllegalArgumentException(
          "Unknown store '" + name + "'; define it with --build, or build with -Ppeers");
    }
    return new Build(name, ClassPaths.OWN, jvmOptions);
  }

  private int run(String name, Build build, int count) {
    System.out.printf(
        Locale.ROOT, "%n%s: %,d clients, %s%n%n", name, count, tls != null ? "TLS" : "plaintext");
    var plan =
        new FleetRun.Plan(
            scenarios.stream().filter(it -> !lossesOnly || it != FleetRun.Scenario.REST).toList(),
            count,
            atOnce,
            newcomers,
            tls != null,
            tls == null || tls.isEmpty() ? null : Path.of(tls),
            memberCpu,
            Duration.ofSeconds(settleSeconds),
            Duration.ofSeconds(limitSeconds));
    WorkFolder folder = WorkFolder.create("many-clients");
    int exitCode;
    try (FleetRun run = new FleetRun(plan, build, folder.path())) {
      exitCode = run.run() ? 0 : 1;
    } catch (IOException | IllegalStateException e) {
      System.out.printf("%nThe run failed: %s%n", e);
      exitCode = 2;
    }
    if (keep || exitCode != 0) {
      System.out.printf("%nData and logs: %s%n", folder.path());
    } else {
      folder.close();
    }
    return exitCode;
  }
}
