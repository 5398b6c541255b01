package io.leasehold.internal.job;

import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.job.JobRecord.Pause;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * An operator's latest pause or resume of a job, which is the checkpoint of {@link #leaseOf
 * NAME/pause}. It takes effect once the job's record confirms it. Its text is a format that
 * releases share, and has the tag of a request, so that members of release 16 guard and audit it
 * too.
 *
 * <p>It changes only while the lease of the job's requests is held, whose watch notifies the
 * holder.
 *
 * @param at on the operator's clock
 * @param by who paused the job, shortened to 128 bytes; empty for a resume
 * @param token that of the grant that saved it, which identifies it; 0 before the save
 */
public record PauseSwitch(boolean paused, Instant at, String by, long token) {

  static final String SUFFIX = "/pause";

  public PauseSwitch {
    at = at.truncatedTo(ChronoUnit.MILLIS);
    by = RecordText.firstLine(by, RecordText.OWNER_BYTES_MAX);
  }

  public static String leaseOf(String job) {
    return job + SUFFIX;
  }

  public String text() {
    long millis = at.toEpochMilli();
    return JobRequest.TAG + (paused ? "1 pause " + millis + " " + by : "1 resume " + millis);
  }

  /** Returns empty for any other text. A restore does not drop a switch. */
  public static Optional<PauseSwitch> parse(SavedCheckpoint saved) {
    String[] words = saved.text().split(" ", 5);
    try {
      return Optional.of(
              new PauseSwitch(
                  words[2].equals("pause"),
                  Instant.ofEpochMilli(Long.parseLong(words[3])),
                  words.length > 4 ? words[4] : "",
                  saved.fencingToken()))
          .filter(it -> it.text().equals(saved.text()));
    } catch (NumberFormatException | IndexOutOfBoundsException malformed) {
      return Optional.empty();
    }
  }

  /** An earlier pause confirms no later one, because its holder may yet see the resume between. */
  public boolean isConfirmedBy(JobRecord record) {
    Pause pause = record.pause();
    return paused ? pause != null && pause.token() == token : pause == null;
  }

  /**
   * Confirms this switch without a schedule. The pause of a restored record does not end, because
   * only a paused record can keep the mark until a holder adopts it.
   *
   * @param marked whether the store marks the record as restored, which a save clears
   */
  public JobRecord applyTo(JobRecord record, boolean marked) {
    boolean restored = marked || record.isPausedIn(Pause.State.RESTORED);
    if (isConfirmedBy(record) || (restored && !paused)) {
      return record;
    }
    Pause.State state = restored ? Pause.State.RESTORED : Pause.State.HELD;
    return record.withPause(paused ? new Pause(token, at, state) : null);
  }
}
