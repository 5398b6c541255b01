package io.leasehold.harness.drill;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The start of a cluster and the permitted steps that follow it. Immutable. */
public final class Sequence {

  private final List<Step> steps;

  private Sequence(List<Step> steps) {
    this.steps = List.copyOf(steps);
  }

  /** Generates a start and {@code count} further steps. Seeds divisible by four use TLS. */
  public static Sequence generate(long seed, int count) {
    Generator generator = new Generator(seed);
    List<Step> steps = new ArrayList<>();
    while (steps.size() <= count) {
      steps.add(generator.next());
    }
    return new Sequence(steps);
  }

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if a step is malformed or not permitted
   */
  public static Sequence parse(String text) {
    List<Step> steps = Stream.of(text.split(";", -1)).map(Step::parse).toList();
    ClusterModel model = ClusterModel.NONE;
    for (Step step : steps) {
      Optional<String> objection = model.objection(step);
      if (objection.isPresent()) {
        throw new IllegalArgumentException(
            "step '%s' is not permitted: %s".formatted(step, objection.get()));
      }
      model = model.after(step);
    }
    return new Sequence(steps);
  }

  List<Step> steps() {
    return steps;
  }

  Sequence first(int count) {
    return new Sequence(steps.subList(0, count));
  }

  @Override
  public String toString() {
    return steps.stream().map(Step::toString).collect(Collectors.joining("; "));
  }
}
