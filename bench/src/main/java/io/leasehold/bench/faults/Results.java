package io.leasehold.bench.faults;

import io.leasehold.bench.stats.Spread;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A Markdown table of repeated measurements. Thread-safe. */
final class Results {

  private final Consumer<String> progress;
  private final Set<String> columns = new LinkedHashSet<>();
  private final Map<String, Map<String, Supplier<String>>> rows = new TreeMap<>();
  private final Map<List<String>, Spread> spreads = new HashMap<>();
  private final Map<List<String>, Long> totals = new HashMap<>();

  /** {@code progress} receives a line for each value. */
  Results(Consumer<String> progress) {
    this.progress = progress;
  }

  /** Adds to a cell that shows the median and the range. */
  synchronized void sample(String row, String column, double value, int decimals) {
    Spread spread = spreads.computeIfAbsent(List.of(row, column), _ -> new Spread());
    spread.add(value);
    put(row, column, () -> spread.format(decimals), Math.round(value * 100) / 100.0);
  }

  /** Adds to a cell that shows the sum. */
  synchronized void count(String row, String column, long value) {
    long total = totals.merge(List.of(row, column), value, Long::sum);
    put(row, column, () -> Long.toString(total), value);
  }

  private void put(String row, String column, Supplier<String> cell, Object latest) {
    columns.add(column);
    rows.computeIfAbsent(row, _ -> new HashMap<>()).put(column, cell);
    progress.accept(row + ": " + column + ": " + latest);
  }

  synchronized String table() {
    StringBuilder text = new StringBuilder("| Subject |");
    columns.forEach(column -> text.append(" " + column + " |"));
    text.append("\n| --- |" + " --: |".repeat(columns.size()));
    rows.forEach((row, cells) -> {
      text.append("\n| " + row + " |");
      columns.forEach(
          column -> text.append(" " + cells.getOrDefault(column, () -> "").get() + " |"));
    });
    return text.toString();
  }
}
