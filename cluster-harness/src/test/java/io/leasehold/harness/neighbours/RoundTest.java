package io.leasehold.harness.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RoundTest {

  @ParameterizedTest
  @ValueSource(longs = {-4, 0, 1_000})
  void eachSeedHasEveryRequestAndFourSeedsHaveEveryHabitOfIt(long first) {
    List<Long> seeds = LongStream.range(first, first + 4).boxed().toList();

    assertThat(seeds)
        .allSatisfy(
            seed -> assertThat(loads(seed).map(Round.Load::call)).hasSameElementsAs(Calls.ALL));
    assertThat(seeds.stream().flatMap(RoundTest::loads).distinct())
        .hasSize(Calls.ALL.size() * LoadPattern.values().length);
  }

  @Test
  void seedFixesTheRounds() {
    assertThat(Round.generate(7).toString())
        .isEqualTo(Round.generate(7).toString())
        .isNotEqualTo(Round.generate(11).toString());
  }

  @Test
  void printedRoundCanBeReplayed() {
    for (Round round : Round.generate(7)) {
      Round replayed = Round.parse(round.toString());

      assertThat(replayed.loads()).isEqualTo(round.loads());
      assertThat(replayed.onLeader()).isEqualTo(round.onLeader());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "leader, malformed round",
    "n1 poll:crowd, malformed round",
    "leader poll, no habit in 'poll'",
    "leader pull:loop, unknown request 'pull'"
  })
  void malformedRoundIsRejected(String text, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Round.parse(text))
        .withMessageContaining(message);
  }

  private static Stream<Round.Load> loads(long seed) {
    return Round.generate(seed).stream().flatMap(round -> round.loads().stream());
  }
}
