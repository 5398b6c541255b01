package io.leasehold.server.cli;

import io.leasehold.internal.text.Quoted;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a command's usage. Unlike picocli's own help command, it follows nested commands. */
@Command(
    name = "help",
    mixinStandardHelpOptions = true,
    description = "Show the usage of a command.")
final class HelpCommand implements Runnable {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", description = "The command, such as node or members add.")
  private List<String> names = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  HelpCommand() {}

  @Override
  public void run() {
    CommandLine command = spec.root().commandLine();
    for (String name : names) {
      CommandLine below = command.getSubcommands().get(name);
      if (below == null) {
        throw new ParameterException(command, "unknown command " + Quoted.line(name));
      }
      command = below;
    }
    command.usage(spec.commandLine().getOut());
  }
}
