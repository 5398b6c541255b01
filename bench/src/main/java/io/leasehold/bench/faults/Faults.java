package io.leasehold.bench.faults;

import io.leasehold.bench.process.SystemGuard;
import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of the benchmarks under faults. */
@Command(
    name = "Faults",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    scope = CommandLine.ScopeType.INHERIT,
    description = "Compares builds under faults of the network, the disk and the application.",
    subcommands = {
      LeaderKill.class,
      SnapshotTransfer.class,
      Rollout.class,
      SlowDisk.class,
      SickInstance.class
    })
public final class Faults {

  private Faults() {}

  public static void main(String[] args) {
    System.exit(SystemGuard.posix(commandLine()).execute(args));
  }

  static CommandLine commandLine() {
    return new CommandLine(new Faults())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .registerConverter(Duration.class, DurationText::parseMillis);
  }
}
