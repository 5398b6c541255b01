package io.leasehold.harness.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.harness.drill.Step.Flag;
import io.leasehold.harness.drill.Step.Kind;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SequenceTest {

  private static List<Sequence> generate(int seeds) {
    return LongStream.rangeClosed(1, seeds).mapToObj(seed -> Sequence.generate(seed, 10)).toList();
  }

  @Test
  void seedDeterminesTheSteps() {
    assertThat(Sequence.generate(7, 10).steps())
        .hasSize(11)
        .isEqualTo(Sequence.generate(7, 20).first(11).steps())
        .isNotEqualTo(Sequence.generate(9, 10).steps());
  }

  @Test
  void everyFourthSeedStartsWithTls() {
    assertThat(
            LongStream.rangeClosed(-4, 9)
                .filter(seed -> Sequence.generate(seed, 1).steps().getFirst().has(Flag.TLS)))
        .containsExactly(-4L, 0L, 4L, 8L);
  }

  @Test
  void printedSequenceParsesToTheSameSteps() {
    for (Sequence sequence : generate(500)) {
      assertThat(Sequence.parse(sequence.toString()).steps()).isEqualTo(sequence.steps());
    }
  }

  @Test
  void seedsCoverEveryKindWithEachFlagAndWithAFault() {
    List<Step> steps = generate(500).stream().flatMap(each -> each.steps().stream()).toList();
    for (Kind kind : Kind.values()) {
      assertThat(steps)
          .filteredOn(step -> step.kind() == kind)
          .as(kind.name())
          .anyMatch(step -> step.fault().isPresent())
          .flatMap(Step::flags)
          .hasSameElementsAs(kind.flags());
    }
    assertThat(steps.stream().flatMap(step -> step.fault().stream()).map(Fault::type))
        .contains(Fault.Type.values());
  }

  @Test
  void generatedStepsNeverDestroyAMajority() {
    for (Sequence sequence : generate(500)) {
      ClusterModel model = ClusterModel.NONE;
      for (Step step : sequence.steps()) {
        boolean destroys =
            step.kind() == Kind.WIPE || (step.kind() == Kind.REMOVE && step.has(Flag.KILLED));
        if (destroys && model.voters().contains(step.target())) {
          assertThat(model.voters()).as("%s", sequence).hasSizeGreaterThan(2);
        }
        model = model.after(step);
        assertThat(model.voters()).as("%s", sequence).isNotEmpty();
        assertThat(model.members()).as("%s", sequence).doesNotHaveDuplicates();
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "add n2 | begin with 'start 1'",
        "start 2 | begin with 'start 1'",
        "start | has no target",
        "start 3; | unknown step ''",
        "start 3 stale | unknown start flag 'stale'",
        "start 3 crash=n1 | invalid fault 'crash=n1'",
        "start 3 crash=n4@0 | victim must be",
        "start 1 write-error=n1@0 | needs two voters",
        "start 3; start 3 | targets at that point are []",
        "start 3; add n3 | [n4, n5]",
        "start 1; remove n1 | not permitted",
        "start 1; add n2; wipe n1 | not permitted",
        "start 1; add n2 crash=n2@0 | between one and two voters",
        "start 3; add n4 listener; transfer n4 | [n1, n2, n3]",
        "start 3; restart n1 together | needs the target 'all'",
        "start 3; wipe n1 auto-replace | must be set at the start",
        "start 3 auto-replace; wipe n1 auto-replace; wipe n1 auto-replace | once an hour",
        "start 3 tls; switch-tls all; renew n1 | not permitted"
      })
  void malformedOrForbiddenStepIsRejected(String text, String message) {
    assertThatThrownBy(() -> Sequence.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }
}
