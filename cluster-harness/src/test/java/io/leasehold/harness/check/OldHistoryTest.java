package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A history gets the verdict and totals that its release printed: b6c38a8 for format 1, f9b15d6 for
 * format 2, and the commit that added the file for later formats.
 */
final class OldHistoryTest {

  @ParameterizedTest(name = "format {0}")
  @CsvSource({
    "1, 203, 37084, 3, 0, 0, 0, 0, 0",
    "2, 605, 130387, 7, 43, 83, 25, 63, 0",
    "3, 7867, 924325, 14, 93, 245, 160, 358, 0",
    "4, 3504, 503222, 4, 55, 122, 66, 138, 325"
  })
  void historyInAReleasedFormatKeepsItsVerdictAndTotals(
      int format,
      long calls,
      long samples,
      int faults,
      long tasks,
      long permits,
      long writers,
      long scopes,
      long checkpoints)
      throws Exception {

    Verdict verdict = HistoryChecker.check(Histories.recorded("history-" + format)).verdict();

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.totals().calls()).isEqualTo(calls);
    assertThat(verdict.totals().samples()).isEqualTo(samples);
    assertThat(verdict.totals().injectedFaults()).isEqualTo(faults);
    assertThat(
            Stream.of(Rule.S19, Rule.S20, Rule.S21, Rule.S22, Rule.S27)
                .map(rule -> verdict.rules().get(rule).judged()))
        .containsExactly(tasks, permits, writers, scopes, checkpoints);
  }
}
