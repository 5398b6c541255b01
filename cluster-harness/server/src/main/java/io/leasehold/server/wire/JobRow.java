package io.leasehold.server.wire;

import io.leasehold.LeaseStatus;
import io.leasehold.singleton.JobInfo;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One line of {@code jobs --json}. Times are in ISO 8601; {@link JobInfo} describes the fields. */
public record JobRow(
    String name,
    @Nullable String holder,
    @Nullable String node,
    boolean known,
    boolean failing,
    boolean inFuture,
    @Nullable Result last,
    @Nullable String lastSuccess,
    @Nullable String failedTick,
    @Nullable String runningTick,
    @Nullable String nextTick,
    long behindMillis,
    @Nullable Request request,
    @Nullable String refusedTick,
    JobInfo.State state,
    @Nullable Pause pause,
    boolean pausePending,
    boolean resumePending) {

  /** A confirmed pause. */
  public record Pause(String since, String by) {}

  /**
   * One job in the output of {@code jobs pause} and {@code resume}.
   *
   * @param error why the change is rejected or unconfirmed
   */
  public record PauseChange(String name, boolean changed, @Nullable String error) {}

  /** The end of an attempt, or a missed tick. */
  public record Result(
      String tick, JobInfo.Outcome outcome, String time, String owner, String error) {}

  /** An operator's request. */
  public record Request(JobInfo.Request.Action action, @Nullable String tick) {

    public static Request of(JobInfo.Request request) {
      return new Request(request.action(), text(request.tick()));
    }
  }

  /**
   * The output of {@code jobs run}, {@code skip} and {@code remove}.
   *
   * @param done false if the change is only requested
   * @param dropped the pending request that a removal has replaced
   */
  public record Change(String name, Request request, boolean done, @Nullable Request dropped) {}

  public static JobRow of(JobInfo job) {
    return new JobRow(
        job.name(),
        job.holder().map(LeaseStatus::owner).orElse(null),
        job.holder().map(LeaseStatus::node).orElse(null),
        job.known(),
        job.failing(),
        job.inFuture(),
        job.last()
            .map(it ->
                new Result(
                    it.tick().toString(),
                    it.outcome(),
                    it.time().toString(),
                    it.owner(),
                    it.error()))
            .orElse(null),
        text(job.lastSuccess()),
        text(job.failedTick()),
        text(job.runningTick()),
        text(job.nextTick()),
        job.behind().toMillis(),
        job.request().map(Request::of).orElse(null),
        text(job.refusedTick()),
        job.state(),
        job.pause().map(it -> new Pause(it.since().toString(), it.by())).orElse(null),
        job.pausePending(),
        job.resumePending());
  }

  private static @Nullable String text(Optional<Instant> time) {
    return time.map(Instant::toString).orElse(null);
  }
}
