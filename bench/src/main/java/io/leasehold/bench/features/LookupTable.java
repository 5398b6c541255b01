package io.leasehold.bench.features;

import io.leasehold.bench.compare.Estimate;
import io.leasehold.bench.compare.Tables;
import java.util.List;
import java.util.Optional;

/**
 * Compares one store's lookups with its saves and with other stores' lookups, at the large size.
 */
record LookupTable(List<Row> rows, String store) {

  /** Returns the table after a blank line, or nothing if no lookup was timed. */
  String markdown() {
    StringBuilder text = new StringBuilder();
    for (Row row : rows) {
      if (row.store().equals(store) && row.feature().isLookup() && row.via() != Via.COMMAND) {
        text.append(format(row));
      }
    }
    return text.isEmpty()
        ? ""
        : "\n### Lookups\n\n"
            + Tables.header(
                "Lookup", "Each, ms", "Time ÷ a save's", "Rate ÷ etcd's", "Rate ÷ ZooKeeper's")
            + text;
  }

  /** HTTP has no saves, and other stores have no embedded callers, so those take the remote row. */
  private String format(Row row) {
    double[] millis = row.large().millis;
    Feature saves = row.feature().callers() == 1 ? Feature.SINGLE_SAVES : Feature.CHECKPOINT_SAVES;
    Via savedVia = row.via() == Via.HTTP ? Via.REMOTE : row.via();
    Via peerVia = row.via() == Via.EMBEDDED ? Via.REMOTE : row.via();
    double calls = (double) row.feature().size(row.via(), true) / row.feature().callers();
    return Tables.row(
        row.title(),
        Tables.number(Estimate.of(millis).median() / calls, 2),
        find(saves, savedVia, store).map(it -> Row.ratio(millis, it)).orElse("–"),
        find(row.feature(), peerVia, "etcd").map(it -> Row.ratio(it, millis)).orElse("–"),
        find(row.feature(), peerVia, "zookeeper").map(it -> Row.ratio(it, millis)).orElse("–"));
  }

  private Optional<double[]> find(Feature feature, Via via, String of) {
    return rows.stream()
        .filter(row -> row.feature() == feature && row.via() == via && row.store().equals(of))
        .map(row -> row.large().millis)
        .findFirst();
  }
}
