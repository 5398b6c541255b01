package io.leasehold.bench.features;

import io.leasehold.bench.compare.Estimate;
import io.leasehold.bench.compare.Tables;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** One store's figures for a feature through an interface. */
record Row(Feature feature, Via via, String store, Figures usual, Figures large) {

  Row(Feature feature, Via via, String store, int rounds) {
    this(feature, via, store, new Figures(rounds), new Figures(rounds));
  }

  String title() {
    return feature + ", " + via;
  }

  /** Formats the table. Ratios divide the reference's figure by that of the row's store. */
  static String table(List<Row> rows, String reference) {
    StringBuilder text =
        new StringBuilder(
            Tables.header(
                "Feature",
                "Store",
                "Size",
                "Time, ms",
                "Time's growth",
                "CPU, ms",
                "CPU's growth",
                "Memory, MB",
                "Memory's growth",
                "Time's ratio",
                "CPU's ratio"));
    for (Row row : rows) {
      Optional<Row> base =
          rows.stream()
              .filter(other -> other.title().equals(row.title()) && other.store.equals(reference))
              .filter(other -> !other.equals(row))
              .findFirst();
      text.append(row.format(base));
    }
    return text.toString();
  }

  private String format(Optional<Row> base) {
    return Tables.row(
        title(),
        store,
        step(feature.size(via, false), feature.size(via, true)),
        step(Estimate.of(usual.millis).median(), Estimate.of(large.millis).median()),
        ratio(large.millis, usual.millis),
        step(Estimate.of(usual.cpuMillis).median(), Estimate.of(large.cpuMillis).median()),
        ratio(large.cpuMillis, usual.cpuMillis),
        step(usual.megabytes, large.megabytes),
        Tables.number(large.megabytes / usual.megabytes, 2),
        base.map(it -> ratios(it, figures -> figures.millis)).orElse(""),
        base.map(it -> ratios(it, figures -> figures.cpuMillis)).orElse(""));
  }

  private String ratios(Row base, Function<Figures, double[]> samples) {
    return ratio(samples.apply(base.usual), samples.apply(usual))
        + " → "
        + ratio(samples.apply(base.large), samples.apply(large));
  }

  private static String step(double from, double to) {
    return Tables.number(from, 0) + " → " + Tables.number(to, 0);
  }

  /** Divides within each round. Too few rounds for an interval show their range. */
  static String ratio(double[] dividends, double[] divisors) {
    double[] ratios =
        IntStream.range(0, dividends.length)
            .mapToDouble(round -> dividends[round] / divisors[round])
            .filter(Double::isFinite)
            .toArray();
    Estimate estimate = Estimate.of(ratios);
    return ratios.length > 1 && Double.isNaN(estimate.low())
        ? Tables.spread(ratios, 2)
        : Tables.ratio(estimate);
  }
}
