package io.leasehold.harness.cli;

import io.leasehold.LeaseSettings;
import io.leasehold.harness.run.GuardedCommand;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.text.Quoted;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs an external command while holding a lease. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    showEndOfOptionsDelimiterInUsageHelp = true,
    description = {
      "Run a command while holding a lease.",
      "The command receives LEASEHOLD_FENCING_TOKEN and the signals sent to run. Its processes"
          + " are stopped if the lease is lost, and before the lease is released."
    },
    footer = {
      "",
      "Exit codes: the command's own; 75 not acquired, 76 lease lost, 126 command not"
          + " executable, 127 command not found."
    })
final class RunCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Option(
      names = "--cluster",
      defaultValue = NodeCommand.DEFAULT_CLUSTER,
      paramLabel = "NAME",
      description = "The cluster's name (default: ${DEFAULT-VALUE}).")
  private String cluster;

  @Option(
      names = "--connect",
      required = true,
      paramLabel = "HOST:PORT",
      description = "Client ports of one or more members, separated by commas.")
  private List<String> seeds;

  @Option(
      names = "--lease",
      required = true,
      paramLabel = "NAME",
      description = "The lease to hold.")
  private String lease;

  @Option(
      names = "--ttl",
      defaultValue = "10s",
      paramLabel = "DURATION",
      description = "Time from the last renewal to expiry (default: ${DEFAULT-VALUE}).")
  private Duration ttl;

  @Option(
      names = "--wait",
      defaultValue = "0s",
      paramLabel = "DURATION",
      description = "Maximum time in the lease's queue (default: ${DEFAULT-VALUE}).")
  private Duration maxWait;

  @Option(
      names = "--kill-after",
      defaultValue = "10s",
      paramLabel = "DURATION",
      description =
          "Time between a request to stop and SIGKILL while the lease is held (default:"
              + " ${DEFAULT-VALUE}). After a loss it is at most a tenth of the TTL.")
  private Duration killAfter;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      description = "Owner shown to observers (default: run-PID-RANDOM).")
  private String owner =
      "run-"
          + ProcessHandle.current().pid()
          + "-"
          + Integer.toHexString(ThreadLocalRandom.current().nextInt());

  @Option(
      names = "--value",
      paramLabel = "TEXT",
      description = "Value shown to observers, such as an address; up to 1 KB.")
  private String value = "";

  @ArgGroup(exclusive = false)
  private @Nullable TlsOptions tls;

  @Option(names = "--insecure", description = "Allow plaintext to non-loopback addresses.")
  private boolean insecure;

  @Option(
      names = "--no-discovery",
      description = "Use only the --connect addresses, as through a load balancer or tunnel.")
  private boolean noDiscovery;

  @Parameters(
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The program and its arguments. No shell is involved.")
  private List<String> command;

  private boolean ownsJvm;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  RunCommand() {}

  /** Allows the command to take over the JVM's signals and stdout. */
  void ownJvm() {
    ownsJvm = true;
  }

  @Override
  public Integer call() {
    RemoteLeasesConfig config;
    LeaseSettings settings;
    try {
      List.of(lease, owner, value).forEach(RunCommand::requireDecoded);
      command.forEach(RunCommand::requireDecoded);
      settings = LeaseSettings.of(lease, owner, ttl).withValue(value);
      config = RemoteLeasesConfig.of(cluster, String.join(",", seeds));
      config = noDiscovery ? config.withoutDiscovery() : config;
      config = insecure ? config.withInsecureNetwork() : config;
      config = tls == null ? config : config.withTls(tls.files());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    GuardedCommand guarded = new GuardedCommand(command, killAfter, this::report);
    return ownsJvm
        ? guarded.runAsMain(config, settings, maxWait)
        : guarded.run(config, settings, maxWait);
  }

  /**
   * The JVM replaces bytes that the locale cannot decode, which would name another lease or file.
   */
  private static void requireDecoded(String argument) {
    if (argument.indexOf('\uFFFD') >= 0) {
      throw new IllegalArgumentException(
          "an argument is not valid in this locale's encoding: %s; use UTF-8 and set LC_ALL=C.UTF-8"
              .formatted(Quoted.text(argument)));
    }
  }

  private void report(String problem) {
    spec.commandLine().getErr().println(spec.qualifiedName() + ": " + Quoted.line(problem));
    spec.commandLine().getErr().flush();
  }
}
