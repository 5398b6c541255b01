package io.leasehold.bench.stats;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Repeated measurements of one quantity. Not thread-safe. */
public final class Spread {

  private final List<Double> values = new ArrayList<>();

  public void add(double value) {
    values.add(value);
  }

  /** Formats the median, followed by the range in parentheses. */
  public String format(int decimals) {
    String pattern = "# (# to #)".replace("#", "%." + decimals + "f");
    return String.format(
        Locale.ROOT, pattern, Median.of(values), Collections.min(values), Collections.max(values));
  }
}
