package io.leasehold.singleton;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import java.util.concurrent.CompletionStage;

/**
 * A job's past, as far as one start has seen it. It decides the ticks about which neither a record
 * nor a live claim says anything.
 *
 * <p>A holder of release 15 leaves the record as it is, and so does one that dies before its first
 * save. Only the grant's {@linkplain #marked value} tells the two apart.
 */
enum JobOrigin {
  /** Nothing is known, so the job is new. */
  START,
  /** Another holder saved no record, so it may have run the job on claims. */
  PREDECESSOR,
  /** The latest holder that this start has seen does not keep the record. */
  RELEASE_15,
  /** There was a record. If a grant finds none, it has been removed. */
  RECORD;

  private static final String MARK = "job";

  /** Gives a job's lease a value, unless it has the application's own. */
  static LeaseSettings marked(LeaseSettings settings) {
    return settings.value().isEmpty() ? settings.withValue(MARK) : settings;
  }

  /** Updates the job's origin from its current holder. Never fails. */
  static CompletionStage<?> observe(ScheduledJob job) {
    String name = job.lease.settings().name();
    return completedStage(job.provider)
        .thenCompose(it -> it.inspector().find(name))
        .thenCompose(holder ->
            holder.map(it -> hidesRelease15(job, it)).orElse(job.origin != START)
                ? completedStage(job.origin)
                : behind(job, holder.map(LeaseStatus::value).orElse(MARK)))
        .exceptionally(_ -> PREDECESSOR)
        .thenAccept(seen -> job.origin = job.origin.after(seen));
  }

  /** The job's own acquire can overtake the query, before its grant has adopted the record. */
  private static boolean hidesRelease15(ScheduledJob job, LeaseStatus holder) {
    return job.origin == RELEASE_15 && holder.owner().equals(job.lease.settings().owner());
  }

  private static CompletionStage<JobOrigin> behind(ScheduledJob job, String value) {
    if (value.isEmpty() || job.origin == RECORD) {
      return completedStage(value.isEmpty() ? RELEASE_15 : RECORD);
    }
    return job.provider
        .inspector()
        .findCheckpoint(job.lease.settings().name())
        .thenApply(saved -> saved.isPresent() ? RECORD : value.equals(MARK) ? START : PREDECESSOR);
  }

  private JobOrigin after(JobOrigin seen) {
    return this == START || seen == RELEASE_15 || seen == RECORD ? seen : this;
  }
}
