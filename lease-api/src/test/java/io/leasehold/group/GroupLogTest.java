package io.leasehold.group;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The volume of the log, with 500 tenants on three instances. */
final class GroupLogTest extends GroupTestBase {

  /** That of a failed query under Spring. A test's own stack is not typical. */
  private static final int LINES_PER_TRACE = 100;

  private List<JobGroup> startThree() {
    addTenants(500);
    length = _ -> ofSeconds(3);
    return Stream.of("a", "b", "c").map(this::start).toList();
  }

  private List<LogRecord> linesAfter(int earlier) {
    return log.allLines().stream().skip(earlier).toList();
  }

  @Test
  void rollingDeploymentLogsItsMovesAndNotItsKeys() {
    List<JobGroup> old = startThree();
    advanceTo(61);
    int earlier = log.allLines().size();

    for (int i = 0; i < old.size(); i++) {
      var _ = old.get(i).shutdown();
      time.advance(ofSeconds(20));
      start("new-" + i);
      time.advance(ofSeconds(20));
    }
    advanceTo(190);

    table.forEach(it -> assertComplete(it.id()));
    assertThat(linesAfter(earlier))
        .hasSizeLessThanOrEqualTo(200)
        .anyMatch(it -> it.getMessage().contains("assigned to this worker"));
  }

  @Test
  void outageOf48SecondsLogsEachFailureAndRecoveryOnce() {
    startThree();
    advanceTo(119);
    int earlier = log.allLines().size();

    failure = _ -> new IOException("no connection", new ConnectException("refused"));
    List.of("a", "b", "c").forEach(this::breakSource);
    time.advance(ofSeconds(48));
    failure = _ -> null;
    sources.clear();
    advanceTo(310);

    table.forEach(it -> assertComplete(it.id()));
    List<LogRecord> lines = linesAfter(earlier);
    assertThat(lines.stream().map(LogRecord::getMessage))
        .satisfies(
            all -> assertThat(all).filteredOn(it -> it.contains("failed in its tick")).hasSize(500))
        .satisfies(all ->
            assertThat(all).filteredOn(it -> it.contains("succeeded in its tick")).hasSize(500));
    assertThat(lines.stream().mapToInt(GroupLogTest::printedLines).sum())
        .isLessThanOrEqualTo(1_500);
  }

  private static int printedLines(LogRecord line) {
    Throwable thrown = line.getThrown();
    return thrown == null ? 1 : thrown.getStackTrace().length == 0 ? 2 : 1 + LINES_PER_TRACE;
  }
}
