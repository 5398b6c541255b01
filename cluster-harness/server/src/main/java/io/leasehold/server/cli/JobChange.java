package io.leasehold.server.cli;

import static io.leasehold.server.client.Responses.await;

import io.leasehold.internal.job.JobPosition;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.PauseSwitch;
import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.JobRow;
import io.leasehold.singleton.JobInfo.Request;
import io.leasehold.singleton.JobInfo.Request.Action;
import io.leasehold.singleton.Jobs;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The subcommands of {@code jobs} that store a request. */
abstract sealed class JobChange implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "NAME", description = "The job's name.")
  private String name;

  @Mixin private ClientOptions client;
  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  JobChange() {}

  /**
   * The request, whether it is already done, the request that it has replaced, and further lines of
   * text.
   */
  record Result(Request request, boolean done, Optional<Request> dropped, String notes) {

    static Result requested(Action action, Instant tick) {
      return new Result(new Request(action, Optional.of(tick)), false, Optional.empty(), "");
    }
  }

  abstract Result change(ClientPortConnection connection, String job);

  @Override
  public final Integer call() {
    ParentOptions.rejectIgnored(spec);
    NameParameter.check(spec, name);
    try (ClientPortConnection connection = new ClientPortConnection(client.config(spec))) {
      Result result = change(connection, name);
      JobRow.Change row =
          new JobRow.Change(
              name,
              JobRow.Request.of(result.request()),
              result.done(),
              result.dropped().map(JobRow.Request::of).orElse(null));
      json.print(spec, List.of(row), _ -> text(result) + result.notes());
      return 0;
    }
  }

  private String text(Result result) {
    String job = Quoted.text(name);
    String dropped = result.dropped().map(it -> "Dropped the pending " + it + ".\n").orElse("");
    if (result.done()) {
      return dropped; // The notes say what was removed.
    }
    return dropped
        + "Stored a %s for job %s. ".formatted(result.request(), job)
        + (result.request().action() == Action.REMOVE
            ? "Its lease is held, so its holder starts it again as a new job. To remove it permanently, stop it everywhere and repeat this command.\n"
            : "It takes effect once an instance holds the job and no tick is running; `leasehold jobs` shows the outcome.\n");
  }

  @Command(
      name = "run",
      mixinStandardHelpOptions = true,
      description = {
        "Request one more run of a past tick.",
        "The run overlaps no other, and does not move the schedule. Exits 1 while the job has a pending request."
      })
  static final class Run extends JobChange {

    @Option(
        names = "--tick",
        paramLabel = "TIME",
        description =
            "The tick's scheduled time, such as 2027-01-08T03:00Z or 2027-01-08T04:00+01:00 (default: the latest tick).")
    private @Nullable Instant tick;

    @Override
    Result change(ClientPortConnection connection, String job) {
      return Result.requested(
          Action.RUN,
          await(tick == null ? connection.jobs().run(job) : connection.jobs().run(job, tick)));
    }
  }

  @Command(
      name = "skip",
      mixinStandardHelpOptions = true,
      description = {
        "Request that a job give up its failing tick, or else the earliest due one.",
        "Without one, dismisses the failed tick, which ends its alert. Cancels no running tick. Exits 1 if there is nothing to skip, or while the job has a pending request."
      })
  static final class Skip extends JobChange {

    @Override
    Result change(ClientPortConnection connection, String job) {
      return Result.requested(Action.SKIP, await(connection.jobs().skip(job)));
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Remove a job's record, with the ticks that it owes and any pending request.",
        "A job that still runs starts again as a new job, and stays paused if it is. Otherwise its pause is removed too."
      })
  static final class Remove extends JobChange {

    @Option(
        names = "--force",
        description = "Also remove a record that is in the future. Ticks that ran early run again.")
    private boolean force;

    @Option(
        names = "--position",
        description = "Also delete the position that the job's ticks have saved.")
    private boolean position;

    @Override
    Result change(ClientPortConnection connection, String job) {
      var record = connection.inspector().findCheckpoint(job);
      var pause = connection.inspector().findCheckpoint(PauseSwitch.leaseOf(job));
      var saved = connection.inspector().findCheckpoint(JobPosition.leaseOf(job));
      boolean paused =
          await(pause).flatMap(PauseSwitch::parse).filter(PauseSwitch::paused).isPresent();
      boolean hasPosition =
          await(saved).filter(it -> !it.text().startsWith(JobRecord.TAG)).isPresent();
      String removed =
          await(record).isPresent() ? "Removed the record of job %s.\n" : "Job %s has no record.\n";
      Jobs jobs = connection.jobs();
      Jobs.Removal removal =
          await(
              position
                  ? jobs.removeWithPosition(job, force)
                  : force ? jobs.forceRemove(job) : jobs.remove(job));
      String notes = removal.done() ? removed.formatted(Quoted.text(job)) : "";
      if (paused) {
        notes += removal.done() ? "Removed its pause.\n" : "It stays paused.\n";
      }
      if (hasPosition) {
        notes +=
            position
                ? "Deleted its position.\n"
                : "Kept its position; to delete that too, repeat this command with --position.\n";
      }
      return new Result(
          new Request(Action.REMOVE, Optional.empty()), removal.done(), removal.dropped(), notes);
    }
  }
}
