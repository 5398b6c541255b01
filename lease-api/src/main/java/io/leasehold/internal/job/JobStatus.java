package io.leasehold.internal.job;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** This node's view of a job. Outlives each stop and start. Thread-safe. */
public final class JobStatus {

  private volatile @Nullable JobRecord record;
  private volatile @Nullable Instant lastSuccess;
  private volatile boolean troubled;
  private volatile @Nullable Unsaved unsaved;

  /**
   * How an attempt under the grant with this token has ended, or that it was never used. If the
   * lease is lost before that is saved, this node's next grant saves it instead of a crash.
   */
  public record Unsaved(long token, JobRecord.Attempt attempt, UnaryOperator<JobRecord> end) {}

  public void setUnsaved(@Nullable Unsaved next) {
    unsaved = next;
  }

  /** Ends the attempt of a record that this grant has saved, or an earlier one of this node. */
  public JobRecord withUnsavedEnd(JobRecord stored, long token) {
    Unsaved known = unsaved;
    return known != null && known.token() == token && known.attempt().equals(stored.running())
        ? known.end().apply(stored)
        : stored;
  }

  /** Receives the record that the holder has read or saved. */
  public void recorded(JobRecord stored) {
    record = stored;
    lastSuccess = stored.lastSuccess();
    troubled = false;
  }

  /** Records a problem that the record does not show, such as a failed save. */
  public void setTroubled() {
    troubled = true;
  }

  /** Only the holder reports the record, because another node cannot see it change. */
  public void grantEnded() {
    record = null;
    troubled = false;
  }

  /** Returns the record while this node holds the lease. */
  public Optional<JobRecord> record() {
    return Optional.ofNullable(record);
  }

  public boolean isFailing(InstantSource clock) {
    return troubled || record().filter(it -> it.isFailing(clock.instant())).isPresent();
  }

  public Optional<Instant> lastSuccess() {
    return Optional.ofNullable(lastSuccess);
  }
}
