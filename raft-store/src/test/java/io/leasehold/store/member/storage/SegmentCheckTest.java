package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SegmentCheckTest {

  private final SegmentCheck check = new SegmentCheck();

  private Optional<String> missing(String files, long snapshot, long needed) {
    return check.missing(List.of(files.split(" ")), snapshot, needed);
  }

  @ParameterizedTest
  @CsvSource({
    "raft-meta, -1, -1,",
    "raft-meta, 9, 9,",
    "log_0-4 log_inprogress_5, -1, 9,",
    "log_0-4 log_inprogress_10, 9, 12,",
    "log_0-4, -1, 4,",
    "log_0-4, -1, 5, log_inprogress_N",
    "log_inprogress_5, -1, 9, log_N or a snapshot with entry 0",
    "log_0-4 log_inprogress_8, 6, 9, log_N or a snapshot with entry 7"
  })
  void logMustReachFromTheSnapshotToTheNeededEntry(
      String files, long snapshot, long needed, String lost) {
    assertThat(missing(files, snapshot, needed)).isEqualTo(Optional.ofNullable(lost));
  }

  private List<String> written(String files, long snapshot, long needed) {
    assertThat(missing(files, snapshot, needed)).isEmpty();
    return check.written(List.of(files.split(" ")), needed).toList();
  }

  @Test
  void openSegmentNeedsItsHeaderFromItsFirstFlushedEntryEvenAfterASnapshot() {
    String files = "raft-meta log_0-4 log_0-4.1 log_inprogress_5";

    assertThat(written(files, -1, 4)).containsExactly("log_0-4");
    assertThat(written(files, -1, 5)).containsExactly("log_0-4", "log_inprogress_5");
    assertThat(written(files, 5, 5)).containsExactly("log_0-4", "log_inprogress_5");
    assertThat(written("log_5-5 log_inprogress_6", 5, 5)).containsExactly("log_5-5");
  }

  @Test
  void segmentThatAnInstallationOvertookNeedsNoHeader() {
    assertThat(written("log_inprogress_5", 20, 20)).isEmpty();
  }

  @Test
  void segmentCreatedAgainAfterAConflictNeedsNoHeader() {
    assertThat(written("log_inprogress_5", 4, 5)).isNotEmpty();

    assertThat(written("log_inprogress_5", 4, 4)).isEmpty();
  }

  @Test
  void snapshotDoesNotHideADeletedOpenSegment() {
    assertThat(missing("log_0-4 log_inprogress_5", -1, 9)).isEmpty();

    assertThat(missing("log_0-4", 9, 9)).contains("log_inprogress_5");
  }

  @Test
  void closedTruncatedAndPurgedSegmentsAreNotMissing() {
    assertThat(missing("log_inprogress_0", -1, 3)).isEmpty();
    assertThat(missing("log_0-4 log_inprogress_5", -1, 4)).isEmpty();
    assertThat(missing("log_0-4", -1, 4)).isEmpty();
    assertThat(missing("log_0-4 log_inprogress_5", -1, 6)).isEmpty();
    assertThat(missing("log_inprogress_20", 25, 25)).isEmpty();
  }
}
