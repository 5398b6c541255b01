package io.leasehold.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.node.Journal;
import io.leasehold.store.logging.QueuedLogger;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The root of the command line. */
@Command(
    name = "leasehold",
    mixinStandardHelpOptions = true,
    versionProvider = VersionFromManifest.class,
    description = "Run and operate a Leasehold cluster.",
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "%nCommands:%n",
    footer = {
      "",
      "Durations are written 250ms, 1m30s; addresses host:port, with IPv6 in brackets.",
      "Exit codes: 0 success, 1 failure, 2 usage error."
    })
public final class LeaseholdCommand implements Callable<Integer> {

  private static final QueuedLogger LOG = QueuedLogger.of(LeaseholdCommand.class);

  /** In the order of the usage message. {@link ExtraCommand} adds more. */
  private static final List<Class<?>> COMMANDS =
      List.of(
          NodeCommand.class,
          StatusCommand.class,
          LeasesCommand.class,
          GetCommand.class,
          WatchCommand.class,
          PartitionsCommand.class,
          JobsCommand.class,
          RevokeCommand.class,
          RunCommand.class,
          ClientsCommand.class,
          MembersCommand.class,
          TransferCommand.class,
          SnapshotCommand.class,
          RecoverCommand.class,
          CompareCommand.class,
          CompletionCommand.class,
          HelpCommand.class);

  @Spec private CommandSpec spec;

  /** Creates the root command without subcommands; see {@link #commandLine()}. */
  @SuppressWarnings("NullAway.Init") // picocli fills the fields of commands
  public LeaseholdCommand() {}

  /** Returns a parser for all commands. It reports each failure in one line. */
  public static CommandLine commandLine() {
    CommandLine commandLine = new CommandLine(new LeaseholdCommand());
    COMMANDS.forEach(commandLine::addSubcommand);
    ServiceLoader.load(ExtraCommand.class).forEach(commandLine::addSubcommand);
    return configure(commandLine);
  }

  /** Returns a parser for these arguments, without the cost of building the other commands. */
  static CommandLine commandLineFor(String... args) {
    for (Class<?> command : COMMANDS) {
      boolean needsAll = command == HelpCommand.class || command == CompletionCommand.class;
      if (!needsAll && args.length > 0 && args[0].equals(name(command))) {
        return configure(new CommandLine(new LeaseholdCommand()).addSubcommand(command));
      }
    }
    return commandLine();
  }

  private static String name(Class<?> command) {
    return requireNonNull(command.getAnnotation(Command.class)).name();
  }

  /** Call after adding the subcommands, because picocli applies a setting only to existing ones. */
  private static CommandLine configure(CommandLine commandLine) {
    CommandText.register(commandLine);
    // `node` skips the locale check of paths. If the locale cannot decode the working directory's
    // name, a node may have its data under the garbled name.
    Optional.ofNullable(commandLine.getSubcommands().get("node"))
        .ifPresent(node -> node.registerConverter(Path.class, Path::of));
    commandLine
        .getCommandSpec()
        .preprocessor((arguments, _, _, _) -> {
          LocaleInput.checkArguments(commandLine, arguments);
          return false;
        });
    commandLine.setExpandAtFiles(false);
    run(commandLine).ifPresent(run -> run.setStopAtPositional(true));
    commandLine.setCaseInsensitiveEnumValuesAllowed(true);
    commandLine.setUsageHelpAutoWidth(true);
    commandLine.setParameterExceptionHandler(LeaseholdCommand::usageError);
    commandLine.setExecutionExceptionHandler(LeaseholdCommand::failed);
    return commandLine;
  }

  /** Executes a command as the JVM's only task, and returns the exit code. */
  public static int executeAsMain(String... args) {
    CompletableFuture<?> preload = GrpcPreload.start(args);
    CommandLine commandLine = commandLineFor(args);
    preload.join();
    run(commandLine).ifPresent(run -> run.<RunCommand>getCommand().ownJvm());
    commandLine.setOut(new PrintWriter(System.out, true, UTF_8));
    commandLine.setErr(new PrintWriter(System.err, true, UTF_8));
    return LostOutput.check(commandLine, commandLine.execute(args));
  }

  private static Optional<CommandLine> run(CommandLine root) {
    return Optional.ofNullable(root.getSubcommands().get("run"));
  }

  /** Prints the usage, because no command was given. */
  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return CommandLine.ExitCode.USAGE;
  }

  private static int usageError(CommandLine.ParameterException e, String[] args) {
    CommandLine commandLine = e.getCommandLine();
    String name = commandLine.getCommandSpec().qualifiedName();
    printError(commandLine, name + ": " + oneLine(reason(e)) + " (see " + name + " --help)");
    return CommandLine.ExitCode.USAGE;
  }

  /** Reports an unknown argument before a missing one, of which it is often a misspelling. */
  private static String reason(CommandLine.ParameterException e) {
    CommandLine commandLine = e.getCommandLine();
    List<String> unmatched = commandLine.getUnmatchedArguments();
    if (unmatched.isEmpty()) {
      return String.valueOf(e.getMessage());
    }
    String first = unmatched.getFirst();
    if (first.startsWith("-")) {
      return "unknown option " + first;
    }
    return commandLine.getSubcommands().isEmpty()
        ? String.valueOf(e.getMessage())
        : "unknown command %s; expected one of %s"
            .formatted(first, String.join(", ", commandLine.getSubcommands().keySet()));
  }

  private static int failed(Exception e, CommandLine commandLine, CommandLine.ParseResult parsed) {
    String name = commandLine.getCommandSpec().qualifiedName();
    if (!(e instanceof CommandFailedException) && !(e instanceof NodeCallException)) {
      LOG.debug("{} failed", name, e);
    }
    String message = e.getMessage() == null ? e.toString() : e.getMessage();
    // Replace the Java parameter name at the start of the library's message with "the ID".
    message = message.replaceFirst("^\\w+ (must be one of the members)", "the ID $1");
    printError(commandLine, name + ": " + oneLine(message));
    return CommandLine.ExitCode.SOFTWARE;
  }

  private static void printError(CommandLine commandLine, String line) {
    PrintWriter err = commandLine.getErr();
    err.println(Journal.ofStderr().error(line));
    err.flush();
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s*[\\r\\n]+\\s*", " ");
  }
}
