package io.leasehold.store.core;

import static io.leasehold.store.core.TestData.A;
import static io.leasehold.store.core.TestData.B;
import static io.leasehold.store.core.TestData.acquire;
import static io.leasehold.store.core.TestData.holder;
import static io.leasehold.store.core.TestData.millis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Lease time is the greatest valid stamp so far (correctness.md, P2 and P3). */
final class LeaseTimeRulesTest {

  private static final long TERM = 7;

  static Stream<Arguments> stamps() {
    return Stream.of(
        argumentSet("a later stamp advances it", 2_000, TERM, 2_000),
        argumentSet("an equal stamp leaves it unchanged", 1_000, TERM, 1_000),
        argumentSet("an earlier stamp leaves it unchanged", 999, TERM, 1_000),
        argumentSet("a stamp of an earlier term is ignored", 2_000, TERM - 1, 1_000),
        argumentSet("a stamp of a later term is ignored", 2_000, TERM + 1, 1_000));
  }

  @ParameterizedTest
  @MethodSource("stamps")
  void leaseTimeAdvancesOnlyWithALaterStampOfTheEntrysTerm(
      long stampMillis, long stampTerm, long expectedMillis) {
    Scenario scenario = new Scenario().at(1_000).opened(A);

    scenario.apply(
        Batch.of(A, 2, List.of()), new Entry(2, TERM, millis(stampMillis), stampTerm, 0));

    assertThat(scenario.table().state().leaseTimeNanos()).isEqualTo(millis(expectedMillis));
    assertThat(scenario.table().session(A).orElseThrow().renewedNanos())
        .isEqualTo(millis(expectedMillis));
  }

  static Stream<Arguments> takeovers() {
    Reply.HeldByOther held = new Reply.HeldByOther(holder(A, "a"), 1);
    return Stream.of(
        argumentSet("a valid stamp expires the lease", TERM, new Reply.Granted(2)),
        argumentSet("a stamp of another term does not expire the lease", TERM - 1, held));
  }

  @ParameterizedTest
  @MethodSource("takeovers")
  void takeoverNeedsAStampOfTheEntrysTerm(long stampTerm, Reply reply) {
    Scenario scenario = new Scenario().opened(A, B).with(A, acquire("a", 1));

    Outcome outcome =
        scenario.apply(
            Batch.of(B, 3, List.of(acquire("b", 1))),
            new Entry(4, TERM, millis(10_000), stampTerm, 0));

    assertThat(outcome.reply().replies()).containsExactly(reply);
  }
}
