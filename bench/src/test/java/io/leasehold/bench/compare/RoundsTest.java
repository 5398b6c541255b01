package io.leasehold.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RoundsTest {

  private final List<String> order = new ArrayList<>();

  @Test
  void eachRoundMeasuresEveryStoreOnceInAVaryingOrder() throws InterruptedException {
    rounds(steady("a"), steady("b"), steady("c")).measure(Scenario.LEADER_1, 9);

    var orders = IntStream.range(0, 9).mapToObj(i -> order.subList(3 * i, 3 * i + 3)).toList();
    assertThat(orders)
        .allSatisfy(round -> assertThat(round).containsExactlyInAnyOrder("a", "b", "c"));
    assertThat(Set.copyOf(orders)).hasSizeGreaterThan(2);
  }

  @Test
  void pairingCancelsDriftThatAffectsBothStores() throws InterruptedException {
    List<Series> results =
        rounds(
                new Fake("a", call -> sample(2000 * call, 0)),
                new Fake("b", call -> sample(1000 * call, 0)))
            .measure(Scenario.LEADER_1, 9);

    assertThat(Tables.scenario(Scenario.LEADER_1, results, "a"))
        .contains(
            "| a | 10,000 |  |",
            "| b | 5,000 | 2.00 [2.00, 2.00] |",
            "| 200 | 0.50 [0.50, 0.50] |");
  }

  @Test
  void ratiosUseOnlyTheRoundsThatBothStoresHave() {
    Series a = new Series("a");
    Series b = new Series("b");
    a.add(1, sample(1, 0));
    a.add(2, sample(30, 0));
    b.add(2, sample(10, 0));

    assertThat(a.ratioTo(b, Sample::perSecond).median()).isEqualTo(3);
  }

  @Test
  void leaderChangeRepeatsTheRoundAndKeepsItsFailures() throws InterruptedException {
    Sample disturbed = new Sample(1, 1, new CpuTime(1, 0), new Histogram(3), 4, "timeout", true);

    Series series =
        rounds(new Fake("a", call -> call == 1 ? disturbed : sample(50, 0)))
            .measure(Scenario.LEADER_1, 1)
            .getFirst();

    assertThat(series.estimate(Sample::perSecond).median()).isEqualTo(50);
    assertThat(series.failures()).isEqualTo(4);
    assertThat(series.notes())
        .containsExactly("timeout", "round 1 was repeated after a leader change");
  }

  @Test
  void failingStoreIsReportedAndDroppedWhileOthersContinue() throws InterruptedException {
    Rounds rounds = rounds(new Fake("a", _ -> null), steady("b"));

    for (Scenario scenario : Scenario.values()) {
      List<Series> results = rounds.measure(scenario, 6);
      assertThat(results).extracting(Series::rounds).containsExactly(0, 6);
      assertThat(Tables.scenario(scenario, results, "a"))
          .contains("| b | 10 | n/a |", "- a: stopped in round 1: exited");
    }
    assertThat(Collections.frequency(order, "a")).isEqualTo(3);
  }

  @Test
  void warmUpGoesToTheStoreThatCompilesMost() throws InterruptedException {
    rounds(new Fake("a", _ -> sample(1, 0.03)), new Fake("b", call -> sample(1, 0.1 / call)))
        .warmUp(List.of(Scenario.LEADER_1), Duration.ofNanos(3));

    assertThat(order).containsExactly("a", "b", "b", "b", "b", "a");
  }

  @Test
  void coldStoresTakeTurnsWhateverTheirCompilersShares() throws InterruptedException {
    rounds(new Fake("a", _ -> sample(1, 0.6)), new Fake("b", _ -> sample(1, 0.4)))
        .warmUp(List.of(Scenario.LEADER_1), Duration.ofNanos(3));

    assertThat(order).containsExactly("a", "b", "a", "b", "a", "b");
  }

  /** Each measurement takes one nanosecond. */
  private Rounds rounds(Subject... subjects) {
    return new Rounds(List.of(subjects), new Random(1), order::size);
  }

  private Subject steady(String name) {
    return new Fake(name, _ -> sample(10, 0));
  }

  private static Sample sample(int cycles, double compilerSeconds) {
    return new Sample(cycles, 1, new CpuTime(1, compilerSeconds), new Histogram(3), 0, "", false);
  }

  private final class Fake implements Subject {
    private final String name;
    private final IntFunction<@Nullable Sample> script;

    Fake(String name, IntFunction<@Nullable Sample> script) {
      this.name = name;
      this.script = script;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public boolean supports(Scenario scenario) {
      return true;
    }

    @Override
    public Sample measure(Scenario scenario) throws IOException {
      order.add(name);
      return Optional.ofNullable(script.apply(Collections.frequency(order, name)))
          .orElseThrow(() -> new IOException("exited"));
    }
  }
}
