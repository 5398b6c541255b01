package io.leasehold.bench.process;

import io.leasehold.harness.process.Requirement;
import java.util.Optional;
import picocli.CommandLine;

/**
 * Makes a benchmark refuse to run on a system that lacks what it needs. Its help works everywhere.
 */
public final class SystemGuard {

  private SystemGuard() {}

  /** Guards a benchmark that reads the counters in {@code /proc}. */
  public static CommandLine linux(CommandLine command) {
    return guard(command, Requirement.LINUX, "This benchmark needs /proc");
  }

  /** Guards a benchmark that only starts and stops processes. */
  public static CommandLine posix(CommandLine command) {
    return guard(command, Requirement.POSIX, "This benchmark needs POSIX process control");
  }

  private static CommandLine guard(CommandLine command, Requirement requirement, String need) {
    Optional<String> refusal = requirement.refusal(need);
    if (refusal.isEmpty()) {
      return command;
    }
    return command.setExecutionStrategy(
        parsed -> {
          if (CommandLine.printHelpIfRequested(parsed)) {
            return CommandLine.ExitCode.OK;
          }
          command.getErr().println(refusal.get());
          command.getErr().flush();
          return CommandLine.ExitCode.USAGE;
        });
  }
}
