package io.leasehold.bench.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.bench.clients.HttpFleets;
import io.leasehold.bench.clients.ManyClients;
import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.compare.Compare;
import io.leasehold.bench.faults.Faults;
import io.leasehold.bench.features.Features;
import io.leasehold.bench.jmh.Throughput;
import io.leasehold.bench.jobs.ManyJobs;
import io.leasehold.bench.release.Measure;
import io.leasehold.bench.scale.JobUpgrade;
import io.leasehold.bench.scale.RollingUpgrade;
import io.leasehold.internal.text.DurationText;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of all benchmarks. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    subcommands = {
      Measure.class,
      Features.class,
      Compare.class,
      Faults.class,
      ManyJobs.class,
      ManyClients.class,
      HttpFleets.class,
      RollingUpgrade.class,
      JobUpgrade.class,
      Throughput.class
    })
public final class Bench {

  private Bench() {}

  public static void main(String[] args) {
    System.setProperty("java.awt.headless", "true");
    BenchLog.quiet();
    // etcd would otherwise outlive an interrupted run.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
    System.exit(commandLine().setOut(new PrintWriter(System.out, true, UTF_8)).execute(args));
  }

  /** Returns the parser of all subcommands. */
  public static CommandLine commandLine() {
    return new CommandLine(new Bench())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .registerConverter(Duration.class, DurationText::parseMillis)
        .setExecutionStrategy(new SystemGuard());
  }
}
