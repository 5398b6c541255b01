package io.leasehold.bench.waits;

import io.leasehold.bench.stats.Median;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleSupplier;

/** One row of results: a value and a reference for each round. */
final class Pairs {

  static final String HEADER =
      "| Row | Value | Reference | Ratio: median [min, max] |\n| --- | --: | --: | --: |";

  private final List<Double> values = new ArrayList<>();
  private final List<Double> references = new ArrayList<>();
  private final List<Double> ratios = new ArrayList<>();

  /** Alternates which side is measured first. */
  static Pairs interleaved(int rounds, DoubleSupplier value, DoubleSupplier reference) {
    Pairs pairs = new Pairs();
    for (int round = 0; round < rounds; round++) {
      if (round % 2 == 0) {
        pairs.add(value.getAsDouble(), reference.getAsDouble());
      } else {
        double first = reference.getAsDouble();
        pairs.add(value.getAsDouble(), first);
      }
    }
    return pairs;
  }

  void add(double value, double reference) {
    values.add(value);
    references.add(reference);
    ratios.add(value / reference);
  }

  /** Without references, which are then NaN, shows the values' range instead of the ratios. */
  String row(String name) {
    if (references.get(0).isNaN()) {
      return String.format(
          Locale.ROOT,
          "| %s | %.1f (%.1f to %.1f) |  |  |",
          name,
          Median.of(values),
          Collections.min(values),
          Collections.max(values));
    }
    return String.format(
        Locale.ROOT,
        "| %s | %.1f | %.1f | %.2f [%.2f, %.2f] |",
        name,
        Median.of(values),
        Median.of(references),
        Median.of(ratios),
        Collections.min(ratios),
        Collections.max(ratios));
  }
}
