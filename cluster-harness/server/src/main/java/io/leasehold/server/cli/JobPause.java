package io.leasehold.server.cli;

import static io.leasehold.server.client.Responses.await;

import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.JobRow.PauseChange;
import io.leasehold.singleton.Jobs;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The subcommands {@code jobs pause} and {@code jobs resume}. */
abstract sealed class JobPause implements Callable<Integer> {

  /** A prefix can have thousands of jobs with one fault. */
  private static final int ERRORS_MAX = 10;

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The job's name.")
  private @Nullable String name;

  @Mixin private ClientOptions client;
  @Mixin private JsonOutput json;
  @Mixin private NamePrefix prefix;

  private final boolean pauses;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  JobPause(boolean pauses) {
    this.pauses = pauses;
  }

  @Override
  public final Integer call() {
    ParentOptions.rejectIgnored(spec);
    String job = name;
    String start = prefix.checked(spec);
    // An unset variable in a script must not pause every job.
    if ((job == null) == start.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "Give either NAME or a --prefix that is not empty");
    }
    if (job != null) {
      NameParameter.check(spec, job);
    }
    String by = System.getProperty("user.name", "?");
    try (ClientPortConnection connection = new ClientPortConnection(client.config(spec))) {
      Jobs jobs = connection.jobs();
      return job == null
          ? report(await(pauses ? jobs.pauseAll(start, by) : jobs.resumeAll(start)))
          : report(job, await(pauses ? jobs.pause(job, by) : jobs.resume(job)));
    }
  }

  private int report(String job, boolean changed) {
    String unchanged = pauses ? "Job %s is already paused." : "Job %s is not paused.";
    String text = (changed ? verb() + " job %s." : unchanged).formatted(Quoted.text(job));
    json.print(spec, List.of(new PauseChange(job, changed, null)), _ -> text + advice(changed));
    return 0;
  }

  private int report(Jobs.Changes result) {
    List<PauseChange> rows = new ArrayList<>();
    result.changed().forEach(job -> rows.add(new PauseChange(job, true, null)));
    result.unchanged().forEach(job -> rows.add(new PauseChange(job, false, null)));
    result.failed().forEach((job, error) -> rows.add(new PauseChange(job, false, error)));
    String text =
        "%s %s of %s jobs; %s needed no change, and %s failed."
            .formatted(
                verb(),
                result.changed().size(),
                rows.size(),
                result.unchanged().size(),
                result.failed().size());
    json.print(spec, rows, _ -> text + advice(!result.changed().isEmpty()));
    PrintWriter err = spec.commandLine().getErr();
    result.failed().values().stream()
        .limit(ERRORS_MAX)
        .forEach(error -> err.println(spec.qualifiedName() + ": " + error));
    if (result.failed().size() > ERRORS_MAX) {
      err.println(spec.qualifiedName() + ": --json lists the other failures");
    }
    err.flush();
    return result.failed().isEmpty() ? 0 : 1;
  }

  private String verb() {
    return pauses ? "Paused" : "Resumed";
  }

  private String advice(boolean changed) {
    return pauses && changed
        ? " A running attempt finishes. At the resume, a job with atLeastOnce() abandons the ticks that are seven days old.\n"
        : "\n";
  }

  @Command(
      name = "pause",
      mixinStandardHelpOptions = true,
      description = {
        "Pause a job, or the existing jobs with a prefix.",
        "A running attempt finishes, and after a success no other starts. Exits 1 if a holder does not confirm within about 15 s; the pause then stays pending."
      })
  static final class Pause extends JobPause {
    Pause() {
      super(true);
    }
  }

  @Command(
      name = "resume",
      mixinStandardHelpOptions = true,
      description = {
        "Resume a paused job, or those with a prefix.",
        "By default it runs its latest tick, and dismisses the others. With atLeastOnce() it runs all ticks of the last seven days."
      })
  static final class Resume extends JobPause {
    Resume() {
      super(false);
    }
  }
}
