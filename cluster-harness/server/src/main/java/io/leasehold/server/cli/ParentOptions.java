package io.leasehold.server.cli;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Rejects options that are misplaced before a subcommand. In {@code members --connect A remove n1},
 * the subcommand would not see the address, and would change the cluster that the environment
 * names.
 */
final class ParentOptions {

  private ParentOptions() {}

  /** Accepts an option only if the subcommand repeats it with the same value. */
  static void rejectIgnored(CommandSpec command) {
    CommandLine parent = command.commandLine().getParent();
    if (parent == null) {
      return;
    }
    for (OptionSpec option : parent.getParseResult().matchedOptions()) {
      OptionSpec own = command.commandLine().getParseResult().matchedOption(option.longestName());
      if (own == null || !own.originalStringValues().equals(option.originalStringValues())) {
        throw new ParameterException(
            command.commandLine(),
            "%s must follow '%s'; move or remove it".formatted(option.names()[0], command.name()));
      }
    }
  }
}
