package io.leasehold.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseLimits;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.job.JobRecord.Attempt;
import io.leasehold.internal.job.JobRecord.Backoff;
import io.leasehold.internal.job.JobRecord.Open;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRecord.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** These texts are stored in clusters, so every later release must read them. Never edit them. */
final class ReleasedJobFormatsTest {

  private static final String RECORD =
      """
      leasehold-job 1
      settled 1
      next never
      latest 2
      open 3 4
      rerun 5 6
      running 7 false true node a
      backoff 8 9 10 11
      last 12 FAILED 13 node b
      error no database
      success 14
      failed 15
      abandoned 16
      counts 17 18 19 20\
      """;

  private static Instant at(long millis) {
    return Instant.ofEpochMilli(millis);
  }

  @Test
  void recordHasItsReleasedText() {
    JobRecord record =
        new JobRecord(
            at(1),
            Timetable.NEVER,
            at(2),
            new Open(at(3), 4),
            new Open(at(5), 6),
            new Attempt(at(7), false, true, "node a"),
            new Backoff(8, 9, at(10), Duration.ofMillis(11)),
            new Result(at(12), Outcome.FAILED, at(13), "node b", "no database"),
            at(14),
            at(15),
            at(16),
            null,
            17,
            18,
            19,
            20,
            null);
    assertThat(record.text()).isEqualTo(RECORD);
    assertThat(JobRecord.parse(RECORD)).hasValue(record);
    assertThat(Outcome.values())
        .extracting(Outcome::name)
        .containsExactly(
            "SUCCEEDED", "FAILED", "CANCELLED", "UNKNOWN", "SKIPPED", "ABANDONED", "DISMISSED");
  }

  @Test
  void unknownNextTickAndRefusedTimeHaveTheirReleasedText() {
    String text = "leasehold-job 1\nsettled 1\nnext unknown\nrefused 2\ncounts 0 0 0 3";
    JobRecord record = JobRecord.parse(text).orElseThrow();
    assertThat(record.next()).isEqualTo(Timetable.UNKNOWN);
    assertThat(record.owedTick()).isEmpty();
    assertThat(record.refused()).isEqualTo(at(2));
  }

  @Test
  void requestsHaveTheirReleasedTexts() {
    Map.of(
            "run 1970-01-01T00:00:00.001Z",
            new JobRequest.Run(at(1)),
            "skip 1970-01-01T00:00:00Z",
            new JobRequest.Skip(at(0)),
            "remove",
            new JobRequest.Remove(false),
            "remove force",
            new JobRequest.Remove(true),
            "run 1970-01-01T00:00:00Z if-scheduled",
            new JobRequest.Run(at(0), JobRequest.Condition.IF_SCHEDULED),
            "run 1970-01-01T00:00:00Z unless-succeeded",
            new JobRequest.Run(at(0), JobRequest.Condition.UNLESS_SUCCEEDED))
        .forEach((text, request) ->
            assertThat(JobRequest.parse("leasehold-job-request 1 " + text)).hasValue(request));
  }

  @Test
  void onlyAPausedRecordHasVersionTwo() {
    JobRecord running = JobRecord.parse(RECORD).orElseThrow();
    String paused = RECORD.replace("job 1", "job 2") + "\npaused 21 22 ";
    for (String state : List.of("HELD", "RUN", "RESTORED")) {
      JobRecord record = JobRecord.parse(paused + state).orElseThrow();
      assertThat(record.pause())
          .isEqualTo(new JobRecord.Pause(21, at(22), JobRecord.Pause.State.valueOf(state)));
      assertThat(record.withPause(null).text()).isEqualTo(RECORD);
    }
    assertThat(new PauseSwitch(true, at(22), "ann", 21).applyTo(running, false).text())
        .isEqualTo(paused + "HELD");
    assertThat(JobRecord.parse(RECORD + "\npaused 21 22 HELD")).isEmpty();
  }

  @Test
  void pauseAndPositionHaveTheirReleasedNamesAndTexts() {
    assertThat(PauseSwitch.leaseOf("a")).isEqualTo("a/pause");
    assertThat(JobPosition.leaseOf("a")).isEqualTo("a/position");
    assertThat(switchOf("1 pause 5 Ann Lee")).hasValue(new PauseSwitch(true, at(5), "Ann Lee", 7));
    assertThat(switchOf("1 resume 5")).hasValue(new PauseSwitch(false, at(5), "", 7));
    for (String other : List.of("", "2 pause 5 a", "1 pause x a", "1 resume 5 a", "1 stop 5")) {
      assertThat(switchOf(other)).isEmpty();
    }
    assertThat(JobRequest.parse("leasehold-job-request 2 remove"))
        .hasValue(new JobRequest.Remove(false, true));
    assertThat(JobRequest.parse("leasehold-job-request 2 remove force"))
        .hasValue(new JobRequest.Remove(true, true));
  }

  private static Optional<PauseSwitch> switchOf(String text) {
    return PauseSwitch.parse(
        new SavedCheckpoint("a/pause", "leasehold-job-request " + text, 7, true));
  }

  @Test
  void otherTextsAreUnknown() {
    for (String text :
        List.of(
            "",
            "17",
            RECORD.replace("job 1", "job 2"),
            RECORD + "\nmore 1",
            RECORD.replace("open 3 4\n", ""),
            "leasehold-job-request 3 remove",
            "leasehold-job-request 1 run x")) {
      assertThat(JobRecord.parse(text)).isEmpty();
      assertThat(JobRequest.parse(text)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largestRecordFits(boolean paused) {
    Instant far = at(-Timetable.END.toEpochMilli());
    String text = "\t\uD800" + "請😀x".repeat(500);
    Open open = new Open(far, Integer.MAX_VALUE);
    long many = Long.MAX_VALUE;
    JobRecord record =
        new JobRecord(
            far,
            far,
            far,
            open,
            open,
            new Attempt(far, false, false, text),
            new Backoff(Integer.MAX_VALUE, Integer.MAX_VALUE, far, Duration.ofHours(2)),
            new Result(far, Outcome.ABANDONED, far, text, text),
            far,
            far,
            far,
            far,
            many,
            many,
            many,
            many,
            paused ? new JobRecord.Pause(many, far, JobRecord.Pause.State.RESTORED) : null);
    assertThat(LeaseLimits.faultInCheckpoint(record.text())).isEmpty();
    assertThat(JobRecord.parse(record.text())).hasValue(record);
  }
}
