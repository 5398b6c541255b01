package io.leasehold.server.cli;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.server.run.GuardedCommand;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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
      "Exit codes: the command's own; 75 not acquired, 76 lease lost, 124 background jobs"
          + " stopped, 126 command not executable, 127 command not found."
    })
final class RunCommand implements Callable<Integer> {

  /** Cron starts all jobs of a minute together, and their JVMs then compete for CPU time. */
  private static final Duration SLOW_START = Duration.ofMinutes(1);

  @Spec private CommandSpec spec;

  @Mixin private ClientOptions client;

  @Option(
      names = "--lease",
      required = true,
      paramLabel = "NAME",
      description = "The lease to hold.")
  private String lease;

  @Option(
      names = "--permits",
      paramLabel = "K",
      description =
          "Let up to K runs with this flag share the name, 1 to "
              + LeaseSemaphore.PERMITS_MAX
              + ". The command receives its slot, 0 to K-1, in LEASEHOLD_LOCKS_SLOT. Runs without"
              + " the flag are neither counted nor excluded.")
  private @Nullable Integer permits;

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
      names = "--once-per",
      paramLabel = "DURATION",
      description =
          "Run the command at most once in each period of this length, 1s to 24h, across all hosts."
              + " 1m suits any crontab line. A period that is already claimed counts as a conflict,"
              + " and prints nothing with --conflict-exit-code 0.")
  private @Nullable Duration oncePer;

  @Option(
      names = "--at-least",
      defaultValue = "0s",
      paramLabel = "DURATION",
      description =
          "Keep the lease this long after its grant, up to 24h, so that hosts whose clocks differ"
              + " run a scheduled job once. Delays the exit of run, and raises a shorter --ttl."
              + " With --conflict-exit-code 0, a skipped run prints nothing. Prefer --once-per.")
  private Duration atLeast;

  @Option(
      names = "--kill-after",
      defaultValue = "10s",
      paramLabel = "DURATION",
      description =
          "Time between a request to stop and SIGKILL while the lease is held (default:"
              + " ${DEFAULT-VALUE}). After a loss it is at most a tenth of the TTL. Background jobs"
              + " also get this long to finish after the command exits.")
  private Duration killAfter;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      description = "Owner shown to observers (default: run-HOST-PID-RANDOM).")
  private @Nullable String owner;

  @Option(
      names = "--value",
      paramLabel = "TEXT",
      description = "Value shown to observers, such as an address; up to 1 KB.")
  private String value = "";

  @Option(
      names = "--conflict-exit-code",
      defaultValue = "75",
      paramLabel = "CODE",
      description =
          "Exit code, 0 to 255, if another owner holds the lease or the period is claimed"
              + " (default: ${DEFAULT-VALUE}). An outage or a rejection still exits 75.")
  private int conflictExitCode;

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
    RemoteLeasesConfig config = client.config(spec);
    String holder = owner == null ? "run-" + config.name().orElseThrow() : owner;
    LeaseSettings settings;
    try {
      settings = LeaseSettings.of(lease, holder, ttl).withValue(value);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    if (conflictExitCode < 0 || conflictExitCode > 255) {
      throw new ParameterException(
          spec.commandLine(), "--conflict-exit-code must be 0 to 255: " + conflictExitCode);
    }
    if (atLeast.compareTo(LeaseLimits.TTL_MAX) > 0) {
      throw new ParameterException(
          spec.commandLine(),
          "--at-least must be at most %s: %s"
              .formatted(DurationText.of(LeaseLimits.TTL_MAX), DurationText.of(atLeast)));
    }
    GuardedCommand guarded =
        new GuardedCommand(command, killAfter, conflictExitCode, this::report).withAtLeast(atLeast);
    if (permits != null) {
      guarded = guarded.withPermits(checkedPermits(permits));
    }
    if (oncePer != null) {
      guarded = guarded.withOncePer(checkedPeriod(oncePer), started());
      if (client.variable(Setting.REQUEST_TIMEOUT.variable()).isEmpty()) {
        config = config.withRequestTimeout(SLOW_START);
      }
    }
    try {
      return ownsJvm
          ? guarded.runAsMain(config, settings, maxWait)
          : guarded.run(config, settings, maxWait);
    } catch (InvalidLeaseArgumentException e) {
      // With --permits or --once-per, the name and the owner have lower length limits.
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  /** Prefers the JVM's start, because a busy host takes many seconds to get here. */
  private Instant started() {
    return ownsJvm
        ? Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime())
        : Instant.now();
  }

  private Duration checkedPeriod(Duration period) {
    if (permits != null || !atLeast.isZero()) {
      throw new ParameterException(
          spec.commandLine(),
          "--once-per cannot be combined with %s; remove one of them"
              .formatted(permits == null ? "--at-least" : "--permits"));
    }
    if (period.toSeconds() < 1 || period.compareTo(LeaseLimits.TTL_MAX) > 0) {
      throw new ParameterException(
          spec.commandLine(),
          "--once-per must be 1s to 24h: %s; it may be shorter than the schedule's period, so 1m suits any crontab line"
              .formatted(DurationText.of(period)));
    }
    return period;
  }

  private int checkedPermits(int count) {
    if (count < 1 || count > LeaseSemaphore.PERMITS_MAX) {
      throw new ParameterException(
          spec.commandLine(),
          "--permits must be 1 to " + LeaseSemaphore.PERMITS_MAX + ": " + count);
    }
    return count;
  }

  private void report(String problem) {
    spec.commandLine().getErr().println(spec.qualifiedName() + ": " + Quoted.line(problem));
    spec.commandLine().getErr().flush();
  }
}
