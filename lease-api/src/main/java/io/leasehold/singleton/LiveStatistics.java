package io.leasehold.singleton;

import io.leasehold.internal.job.JobPlan;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Derives a singleton's statistics from its totals and its latest start. */
final class LiveStatistics implements SingletonStatistics {

  private final TaskCounts counts;
  private final JobStatus status;
  private final @Nullable JobPlan job;
  private final BooleanSupplier isStarted;
  private final Supplier<Optional<Candidacy>> latestStart;

  LiveStatistics(
      SingletonParts parts, BooleanSupplier isStarted, Supplier<Optional<Candidacy>> latestStart) {
    this.counts = parts.counts();
    this.status = parts.status();
    this.job = parts.job();
    this.isStarted = isStarted;
    this.latestStart = latestStart;
  }

  @Override
  public long taskStarts() {
    return counts.starts;
  }

  @Override
  public long taskFailures() {
    return counts.failures;
  }

  @Override
  public boolean failing() {
    return (job != null && status.isFailing(job.clock()))
        || run().filter(TaskRun::hasTimedOut).isPresent()
        || startedJob().filter(it -> it.schedule().isFailing()).isPresent()
        || latestStartIs(Candidacy::isFailing);
  }

  @Override
  public boolean stuck() {
    return run().filter(TaskRun::isStuck).isPresent();
  }

  @Override
  public boolean waiting() {
    // A started singleton's candidacy is closed only if its provider is.
    return isStarted.getAsBoolean()
        && latestStartIs(it -> it.isWaiting() || it.state() == Singleton.State.CLOSED);
  }

  @Override
  public boolean scheduled() {
    return job != null;
  }

  @Override
  public Optional<Instant> lastSuccess() {
    return status.lastSuccess();
  }

  @Override
  public long missedTicks() {
    return status.record().map(JobRecord::missed).orElse(0L);
  }

  @Override
  public long skippedTicks() {
    return status.record().map(JobRecord::skipped).orElse(0L);
  }

  @Override
  public long abandonedTicks() {
    return status.record().map(JobRecord::abandoned).orElse(0L);
  }

  @Override
  public Duration overdue() {
    JobPlan plan = job;
    return plan == null
        ? Duration.ZERO
        : status.record().map(it -> it.overdue(plan.clock().instant())).orElse(Duration.ZERO);
  }

  @Override
  public Optional<Instant> pausedSince() {
    return status.record().map(JobRecord::pause).map(JobRecord.Pause::since);
  }

  @Override
  public Optional<Instant> nextTick() {
    return startedJob().flatMap(it -> it.schedule().nextAfter(it.clock().instant()));
  }

  @Override
  public Optional<Instant> runningTick() {
    return run().filter(it -> job != null && it.isRunning()).map(TaskRun::tickTime);
  }

  @Override
  public long finishedRuns() {
    return counts.finishedRuns;
  }

  @Override
  public Duration totalRunTime() {
    return Duration.ofNanos(counts.runNanos);
  }

  @Override
  public String toString() {
    String ofJob =
        ", lastSuccess=%s, nextTick=%s, runningTick=%s, finishedRuns=%s, totalRunTime=%s"
            .formatted(
                text(lastSuccess()),
                text(nextTick()),
                text(runningTick()),
                finishedRuns(),
                totalRunTime());
    return "SingletonStatistics[taskStarts=%s, taskFailures=%s, failing=%s, stuck=%s, waiting=%s%s]"
        .formatted(
            taskStarts(), taskFailures(), failing(), stuck(), waiting(), scheduled() ? ofJob : "");
  }

  private static String text(Optional<Instant> time) {
    return time.map(Instant::toString).orElse("none");
  }

  private Optional<JobPlan> startedJob() {
    return Optional.ofNullable(job).filter(_ -> isStarted.getAsBoolean());
  }

  private Optional<TaskRun> run() {
    return latestStart.get().flatMap(Candidacy::task);
  }

  private boolean latestStartIs(Predicate<Candidacy> condition) {
    return latestStart.get().filter(condition).isPresent();
  }
}
