package io.leasehold.harness.check;

import io.leasehold.harness.check.history.UnreadableHistoryException;
import io.leasehold.server.cli.ExtraCommand;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code check HISTORY}: checks a recorded run. */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description = {
      "Check a recorded history against the safety and liveness rules.",
      "Needs only the history file. Prints the number of checks and the result for" + " each rule."
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:No rule was violated; with --safety-only, no rule of safety.",
      "1:A rule was violated; the operations involved are printed.",
      "2:The history cannot be read, or exceeds a limit."
    })
@SuppressWarnings("NullAway.Init") // picocli injects the annotated fields.
public final class CheckCommand implements ExtraCommand {

  /** Exit code: all checks passed. */
  public static final int HELD = 0;

  /** Exit code: at least one rule was violated. */
  public static final int BROKEN = 1;

  /** Exit code: the history could not be read, or the report could not be written. */
  public static final int UNREADABLE = 2;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "HISTORY",
      description =
          "A history.jsonl written by chaos, plain or gzipped, or a log that contains the"
              + " compressed history of a violation.")
  private Path history;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Also write a self-contained HTML report.")
  private @Nullable Path report;

  @Option(
      names = "--safety-only",
      description = "Fail only for a rule of safety. Exceeded time bounds are still printed.")
  private boolean safetyOnly;

  @Override
  public Integer call() {
    try {
      Judgement judgement = HistoryChecker.check(history);
      judgement.print(spec.commandLine().getOut(), safetyOnly);
      if (report != null) {
        judgement.writeReport(report, safetyOnly);
      }
      return judgement.passes(safetyOnly) ? HELD : BROKEN;
    } catch (UnreadableHistoryException e) {
      return refuse(e.getMessage());
    } catch (NoSuchFileException _) {
      return refuse("cannot write " + report + ": the directory does not exist");
    } catch (IOException e) {
      return refuse("cannot write " + report + ": " + e.getMessage());
    }
  }

  private int refuse(@Nullable String why) {
    spec.commandLine().getErr().println(spec.qualifiedName() + ": " + why);
    spec.commandLine().getErr().flush();
    return UNREADABLE;
  }
}
