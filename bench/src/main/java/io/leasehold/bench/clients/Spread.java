package io.leasehold.bench.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Repeated measurements of one quantity. Not thread-safe. */
final class Spread {

  private final List<Double> values = new ArrayList<>();

  void add(double value) {
    values.add(value);
  }

  /** Formats the median, followed by the range in parentheses. */
  String format(int decimals) {
    List<Double> sorted = values.stream().sorted().toList();
    int last = sorted.size() - 1;
    double median = (sorted.get(last / 2) + sorted.get((last + 1) / 2)) / 2;
    String pattern = "# (# to #)".replace("#", "%." + decimals + "f");
    return String.format(Locale.ROOT, pattern, median, sorted.get(0), sorted.get(last));
  }
}
