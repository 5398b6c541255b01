package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReplacementTallyTest {

  private static final long DUE = ReplacementTally.DUE.toNanos();
  private static final String REPLACING = "node n1: replacing member n3=127.0.0.1:7103 (…)";
  private static final String LIMITED =
      "node n1: n3 has a new, empty data directory, but a member is replaced automatically at most once an hour";

  private final ReplacementTally tally = new ReplacementTally();

  @Test
  void secondWipeWithinTheHourlyLimitCountsAsAManualReplacement() {
    tally.wiped("n3", 0);
    assertThat(tally.logged(REPLACING, 0)).isTrue();
    assertThat(tally.logged(REPLACING, 0)).as("a new leader's attempt").isFalse();
    assertThat(tally.needsOperator()).isFalse();
    tally.returned();

    tally.wiped("n3", 0);
    tally.logged(LIMITED, 0);
    assertThat(tally.needsOperator()).isTrue();
    assertThat(tally.stillOutside(true, 2 * DUE)).isFalse();
    tally.returned();

    assertThat(tally.summary())
        .isEqualTo("1 automatic, 1 manual because of the hourly limit, 0 missed");
  }

  @Test
  void rateLimitedFirstReplacementCountsAsMissed() {
    tally.wiped("n3", 0);
    tally.logged(LIMITED, 0);

    assertThat(tally.stillOutside(true, DUE + 1)).isTrue();
    assertThat(tally.needsOperator()).isTrue();
    tally.returned();
    assertThat(tally.hasMissed()).isTrue();
    assertThat(tally.summary()).startsWith("0 automatic, 0 manual").endsWith("1 missed [n3]");
  }

  @Test
  void onlyTimeWithoutFaultsMakesAReplacementOverdue() {
    tally.wiped("n3", 0);
    tally.logged(REPLACING, 0);

    assertThat(tally.stillOutside(false, 4 * DUE)).isFalse();
    tally.logged("node n1: process or disk stalled for 3520 ms", 5 * DUE);
    assertThat(tally.stillOutside(true, 6 * DUE)).isFalse();
    assertThat(tally.stillOutside(true, 6 * DUE + 1)).isTrue();
    assertThat(tally.stillOutside(true, 7 * DUE)).as("reported once").isFalse();
  }
}
