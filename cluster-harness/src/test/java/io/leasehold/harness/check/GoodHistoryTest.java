package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checker reports no false positives for a correct simulated cluster. */
class GoodHistoryTest {

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void validHistoryHasNoViolations(long seed) {
    Judgement judgement =
        HistoryChecker.check(SimulatedRun.header(seed), SimulatedRun.events(seed, 60, 3));

    assertThat(judgement.verdict().violations()).as("%s", Histories.text(judgement)).isEmpty();
  }
}
