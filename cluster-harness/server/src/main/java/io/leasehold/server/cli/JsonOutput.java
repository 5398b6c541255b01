package io.leasehold.server.cli;

import io.leasehold.server.wire.Wire;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The {@code --json} option. */
final class JsonOutput {
  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean enabled;

  boolean enabled() {
    return enabled;
  }

  /** Prints the objects with {@code --json}, and otherwise the text. */
  void print(CommandSpec command, List<?> objects, Function<Colors, String> text) {
    PrintWriter out = command.commandLine().getOut();
    if (enabled) {
      // Unlike println, this does not flush each line.
      objects.forEach(object -> out.print(Wire.text(object) + System.lineSeparator()));
    } else {
      out.print(text.apply(Colors.of(command.commandLine())));
    }
    out.flush();
  }
}
