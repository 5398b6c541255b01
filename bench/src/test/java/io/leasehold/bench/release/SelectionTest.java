package io.leasehold.bench.release;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SelectionTest {

  private static final Selection DEFAULT = new Selection(List.of(), false);
  private static final Selection ALL = new Selection(List.of(), true);

  private final Map<String, Result> saved = new HashMap<>(resultsOf(Part.ALL, "old"));

  @Test
  void laterCommitMeasuresOnlyTheDefaultParts() {
    assertThat(DEFAULT.pending(saved, "new", "m"))
        .extracting(Part::name)
        .containsExactly(
            "comparison-short",
            "features",
            "lookups",
            "new-cluster",
            "kill-loopback",
            "jmh",
            "tls-300",
            "tls-1000",
            "newcomers-700",
            "tls-400-limited",
            "plain-3000",
            "jobs-2000",
            "jobs-10000",
            "jobs-start",
            "https-holders",
            "rollout",
            "sick-instance");
  }

  @Test
  void interruptedRunContinuesAfterItsLastSavedPart() {
    List<Part> run = DEFAULT.pending(saved, "new", "m");
    saved.putAll(resultsOf(run.subList(0, 3), "new"));

    assertThat(DEFAULT.pending(saved, "new", "m")).isEqualTo(run.subList(3, run.size()));
  }

  @Test
  void allSelectsEveryPartThatThisCommitHasNotMeasured() {
    assertThat(ALL.pending(saved, "new", "m")).isEqualTo(Part.ALL);

    saved.remove("http-one-connection");

    assertThat(ALL.pending(saved, "old", "m"))
        .extracting(Part::name)
        .containsExactly("http-one-connection");
    assertThat(DEFAULT.pending(saved, "old", "m")).isEmpty();
  }

  @Test
  void namedPartsRunEvenIfTheyAreSaved() {
    assertThat(
            new Selection(List.of("http-one-connection", "jmh"), false).pending(saved, "old", "m"))
        .extracting(Part::name)
        .containsExactly("jmh", "http-one-connection");
  }

  private static Map<String, Result> resultsOf(List<Part> parts, String commit) {
    return parts.stream()
        .collect(toMap(Part::name, part -> new Result(part.command(), commit, "m", "today", "")));
  }
}
