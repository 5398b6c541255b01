package io.leasehold.server.cli;

import static io.leasehold.server.cli.Table.Cell.plain;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.singleton.JobInfo;
import io.leasehold.singleton.JobInfo.Result;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Help.Ansi.Style;

/** Formats jobs as a table, followed by a line for each error, running tick and request. */
final class JobTable {
  private JobTable() {}

  static String of(List<JobInfo> jobs, Colors colors) {
    Table table =
        new Table(
            "JOB", "HOLDER", "STATE", "LAST TICK", "OUTCOME", "AT", "BY", "NEXT TICK", "BEHIND");
    StringBuilder notes = new StringBuilder();
    for (JobInfo job : jobs) {
      Optional<Result> last = job.last();
      table.add(
          new Table.Cell(Quoted.line(job.name()), Style.fg_cyan),
          cell(job.holder().map(it -> Quoted.line(it.owner()))),
          state(job),
          cell(last.map(Result::tick)),
          cell(last.map(Result::outcome)),
          cell(last.map(it -> it.time().truncatedTo(ChronoUnit.SECONDS))),
          cell(last.map(it -> Quoted.line(it.owner()))),
          cell(job.nextTick()),
          plain(job.behind().isZero() ? "-" : DurationFormat.rounded(job.behind())));
      for (String note : notes(job)) {
        notes.append(Quoted.line(job.name())).append(": ").append(note).append('\n');
      }
    }
    return table.text(colors) + (notes.isEmpty() ? "" : "\n" + notes);
  }

  private static Table.Cell cell(Optional<?> value) {
    return plain(value.map(Object::toString).orElse("-"));
  }

  private static Table.Cell state(JobInfo job) {
    String state = job.state().name();
    return switch (job.state()) {
      case FAILING -> new Table.Cell(state, Style.fg_red);
      case UNKNOWN, PAUSED, UNOWNED -> new Table.Cell(state, Style.fg_yellow);
      case RUNNING, IDLE -> plain(state);
    };
  }

  /** The record has no exception's message, because every identity can read it. */
  private static String explain(Result result) {
    String error = "the tick of " + result.tick() + ": " + Quoted.line(result.error());
    return result.outcome() == JobInfo.Outcome.FAILED
        ? "%s; search the instances' logs for the job's name and 'its tick of %s'"
            .formatted(error, result.tick())
        : error;
  }

  private static List<String> notes(JobInfo job) {
    List<String> notes = new ArrayList<>();
    if (!job.known()) {
      notes.add(
          "this release cannot read the record; use the release that runs the job, or `leasehold jobs remove`");
    }
    job.pause()
        .ifPresent(pause ->
            notes.add(
                "paused since "
                    + pause.since().truncatedTo(ChronoUnit.SECONDS)
                    + (pause.by().isEmpty() ? "" : " by " + Quoted.text(pause.by()))));
    if (job.pausePending() || job.resumePending()) {
      notes.add("a %s is pending".formatted(job.pausePending() ? "pause" : "resume"));
    }
    if (job.inFuture()) {
      notes.add(
          "the record is in the future; correct the clocks and wait for the next tick, so that no tick repeats. If that is too long, use `leasehold jobs remove --force`, after which the ticks that ran early run again");
    }
    Optional<Result> error = job.last().filter(it -> !it.error().isEmpty());
    error.map(JobTable::explain).ifPresent(notes::add);
    Optional<Instant> explained = error.map(Result::tick);
    if (job.failedTick().isPresent() && !job.failedTick().equals(explained)) {
      notes.add("the tick of " + job.failedTick().get() + " has not succeeded");
    } else if (job.failing() && job.failedTick().isEmpty() && !job.inFuture()) {
      notes.add("a tick was abandoned in the last ten minutes; the holder's log names it");
    }
    job.runningTick().ifPresent(tick -> notes.add("the tick of " + tick + " is running"));
    job.refusedTick()
        .ifPresent(time ->
            notes.add(
                "refused to run "
                    + time
                    + ", which is no tick of its schedule; check the time and its offset"));
    job.request().ifPresent(request -> notes.add("a " + request + " is pending"));
    return notes;
  }
}
