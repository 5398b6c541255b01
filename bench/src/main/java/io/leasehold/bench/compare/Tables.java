package io.leasehold.bench.compare;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Formats results as Markdown. */
public final class Tables {

  private Tables() {}

  /** One scenario's table. Ratios divide the reference's figure by that of the row's store. */
  static String scenario(Scenario scenario, List<Series> results, String reference) {
    Series base =
        results.stream()
            .filter(series -> series.store().equals(reference))
            .findFirst()
            .orElseGet(() -> new Series(reference));
    StringBuilder text = new StringBuilder("### " + scenario.title() + "\n\n");
    text.append(
        header(
            "Store",
            "Cycles/s",
            "Ratio",
            "Acquire p50, ms",
            "Ratio",
            "p99, ms",
            "CPU, µs each",
            "Ratio",
            "JIT, %",
            "Failures"));
    for (Series series : results) {
      Function<ToDoubleFunction<Sample>, String> ratio =
          metric -> series.store().equals(reference) ? "" : ratio(base.ratioTo(series, metric));
      text.append(
          row(
              series.store(),
              number(series.estimate(Sample::perSecond).median(), 0),
              ratio.apply(Sample::perSecond),
              number(series.estimate(Sample::p50Millis).median(), 2),
              ratio.apply(Sample::p50Millis),
              number(series.p99Millis(), 1),
              number(series.estimate(Sample::cpuMicros).median(), 0),
              ratio.apply(Sample::cpuMicros),
              number(series.estimate(Sample::compilerPercent).median(), 0),
              Long.toString(series.failures())));
    }
    for (Series series : results) {
      series.notes().forEach(note -> text.append("\n- " + series.store() + ": " + note + "\n"));
    }
    return text.toString();
  }

  public static String header(String... titles) {
    return row(titles) + "| --- |" + " --: |".repeat(titles.length - 1) + "\n";
  }

  public static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  public static String number(double value, int decimals) {
    return Double.isFinite(value)
        ? String.format(Locale.ROOT, "%,." + decimals + "f", value)
        : "n/a";
  }

  public static String ratio(Estimate ratio) {
    String median = number(ratio.median(), 2);
    return Double.isNaN(ratio.low())
        ? median
        : median + " [" + number(ratio.low(), 2) + ", " + number(ratio.high(), 2) + "]";
  }

  /** The median, followed by the range. */
  public static String spread(double[] values, int decimals) {
    double[] sorted = Arrays.stream(values).sorted().toArray();
    return "%s (%s to %s)"
        .formatted(
            number(Estimate.of(sorted).median(), decimals),
            number(sorted[0], decimals),
            number(sorted[sorted.length - 1], decimals));
  }
}
