package io.leasehold.bench.release;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Condenses the saved table of the features into a row for each, with times at the large size. */
record FeatureSummary(Table saved) {

  private static final String OURS = "leasehold";

  private record Column(String title, String store, String via) {}

  private static final List<Column> COLUMNS =
      List.of(
          new Column("Embedded", OURS, "embedded"),
          new Column("Remote", OURS, "remote"),
          new Column("HTTP", OURS, "http"),
          new Column("Command", OURS, "command"),
          new Column("ZooKeeper", "zookeeper", ""),
          new Column("etcd", "etcd", "remote"),
          new Column("etcd over HTTP", "etcd", "http"),
          new Column("etcd's command", "etcd", "command"));

  String markdown() {
    List<String> header = new ArrayList<>(List.of("Feature", "Size"));
    COLUMNS.forEach(column -> header.add(column.title));
    header.add("Growth");
    List<List<String>> rows =
        saved.rows().stream()
            .map(row -> row.getFirst().split(",")[0])
            .distinct()
            .map(this::row)
            .toList();
    return new Table("", header, rows).markdown();
  }

  private List<String> row(String feature) {
    List<String> row = new ArrayList<>(List.of(feature, large(feature, OURS, "", "Size")));
    COLUMNS.forEach(column -> row.add(large(feature, column.store, column.via, "Time, ms")));
    double growth =
        Stream.of("Time's growth", "CPU's growth", "Memory's growth")
            .flatMap(column -> cells(feature, OURS, "", column))
            .map(cell -> cell.split(" ")[0].replace(",", ""))
            .mapToDouble(median -> median.equals("n/a") ? Double.NaN : Double.parseDouble(median))
            .max()
            .orElse(Double.NaN);
    row.add(Double.isNaN(growth) ? "n/a" : String.format(Locale.ROOT, "%.1f", growth));
    return row;
  }

  private String large(String feature, String store, String via, String column) {
    return cells(feature, store, via, column)
        .findFirst()
        .map(cell -> Rounding.of(cell.replaceFirst(".* → ", "")))
        .orElse("–");
  }

  /** An empty interface selects all. */
  private Stream<String> cells(String feature, String store, String via, String column) {
    return saved.rows().stream()
        .filter(row -> row.getFirst().startsWith(feature + ", " + via))
        .filter(row -> saved.cell(row, "Store").equals(store))
        .map(row -> saved.cell(row, column));
  }
}
