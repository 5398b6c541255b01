package io.leasehold.server.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** A command's exit code and output. */
record Run(int code, String out, String err) {

  static Run of(String... args) {
    return in(Map.of(), args);
  }

  static Run in(Map<String, String> environment, String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code = execute(environment, out, err, args);
    return new Run(code, lines(out), lines(err));
  }

  /** As {@link #of}, on a terminal that shows colours. */
  static Run onTerminal(String... args) {
    StringWriter out = new StringWriter();
    CommandLine commandLine = LeaseholdCommand.commandLine();
    commandLine.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.ON));
    commandLine.setOut(new PrintWriter(out, true));
    return new Run(commandLine.execute(args), lines(out), "");
  }

  /** Returns the text with the same line breaks on every system. */
  static String lines(StringWriter written) {
    return written.toString().replace(System.lineSeparator(), "\n");
  }

  static int execute(StringWriter out, StringWriter err, String... args) {
    return execute(Map.of(), out, err, args);
  }

  private static int execute(
      Map<String, String> environment, StringWriter out, StringWriter err, String... args) {
    CommandLine commandLine = LeaseholdCommand.commandLine();
    commandLine.setOut(new PrintWriter(out, true));
    commandLine.setErr(new PrintWriter(err, true));
    CommandLine.IExecutionStrategy strategy = commandLine.getExecutionStrategy();
    commandLine.setExecutionStrategy(parsed -> {
      parsed.asCommandLineList().forEach(each -> inject(environment, each.getCommandSpec()));
      return strategy.execute(parsed);
    });
    return commandLine.execute(args);
  }

  private static void inject(Map<String, String> environment, CommandSpec spec) {
    if (spec.userObject() instanceof ClientOptions options) {
      options.setEnvironment(environment);
    } else if (spec.userObject() instanceof NodeSources sources) {
      sources.setEnvironment(environment);
    }
    spec.mixins().values().forEach(mixin -> inject(environment, mixin));
  }
}
