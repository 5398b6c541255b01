package io.leasehold.bench.release;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns saved results into the manual's figures, and marks each figure with its {@link Origins}.
 *
 * <p>The view {@code conditions} names the commits and machines of a page's figures, and {@code
 * machine} only their processors. {@code headline} is the table of cycles and ratios, which {@code
 * medians} shows without intervals. {@code features} is the {@link FeatureSummary}. {@code PART;
 * ROW; COLUMN} is one cell without its range. {@code PART; TABLE; ROW; COLUMN} also names the
 * table, and {@code each ROW} lists all rows that start so. {@code mark PART} is only the part's
 * letter, for a figure in a sentence.
 */
record Views(Map<String, Result> results) {

  private static final List<String> PEERS = List.of("jgroups", "zookeeper", "etcd");
  private static final String HEADLINE_PART = "comparison-short";
  private static final String FEATURES = "features";
  private static final String MARK = "mark ";
  private static final String EACH = "each ";

  static Views read(Path directory) throws IOException {
    Map<String, Result> results = new LinkedHashMap<>();
    for (Part part : Part.ALL) {
      Result.read(directory, part.name()).ifPresent(result -> results.put(part.name(), result));
    }
    return new Views(results);
  }

  /** Fills a page's blocks. Its conditions and marks cover only the results that it shows. */
  String fill(String page) {
    Map<String, Result> shown = new LinkedHashMap<>(results);
    shown
        .keySet()
        .retainAll(
            Pages.BLOCK
                .matcher(page)
                .results()
                .flatMap(block -> parts(block.group(2)).stream())
                .toList());
    String filled = Pages.fill(page, new Views(shown)::render);
    // A page without the conditions links to them, and could not explain a mark.
    return page.contains("results: conditions") ? filled : filled.replaceAll("<sup>.</sup>", "");
  }

  /** Returns the parts that a view reads. */
  List<String> parts(String view) {
    return switch (view) {
      case "conditions", "machine" -> List.of();
      case "headline", "medians" -> List.of(HEADLINE_PART);
      default -> List.of(view.replaceFirst("^" + MARK, "").replaceFirst("; .*", ""));
    };
  }

  /**
   * Renders a named summary, a figure ({@code PART; ROW; COLUMN} or {@code PART; TABLE; ROW;
   * COLUMN}), or only a part's mark ({@code mark PART}).
   */
  String render(String view) {
    if (view.startsWith(MARK)) {
      return mark(view.substring(MARK.length()));
    }
    return switch (view) {
      case "conditions" -> Origins.of(results.values()).legend();
      case "machine" -> processors();
      case "headline" -> headline(true);
      case "medians" -> headline(false);
      case FEATURES -> features();
      default -> figure(List.of(view.split("; ", -1)));
    };
  }

  private String features() {
    if (!results.containsKey(FEATURES)) {
      return "`bench/measure --parts features` fills in this table.";
    }
    String table = new FeatureSummary(result(FEATURES).tables().getFirst()).markdown();
    return table.replaceFirst("Feature", "Feature" + mark(FEATURES));
  }

  private String processors() {
    return results.values().stream().map(Result::processor).distinct().collect(joining(" and "));
  }

  private String mark(String part) {
    return Origins.of(results.values()).mark(result(part));
  }

  private Result result(String part) {
    Result result = results.get(part);
    if (result == null) {
      throw new IllegalArgumentException("No saved result of '" + part + "'; measure that part");
    }
    return result;
  }

  /**
   * Reads the first row that starts with the given text, or with {@code each ROW} all of them, in
   * the first table that has such a row and the column.
   */
  private String figure(List<String> address) {
    if (address.size() != 3 && address.size() != 4) {
      throw new IllegalArgumentException(address + " is not PART; [TABLE;] ROW; COLUMN");
    }
    String part = address.get(0);
    String row = address.get(address.size() - 2);
    String column = address.get(address.size() - 1);
    for (Table table : result(part).tables()) {
      if (table.header().contains(column)
          && (address.size() == 3 || table.title().startsWith(address.get(1)))) {
        List<String> figures =
            table.rows().stream()
                .filter(cells -> cells.getFirst().startsWith(row.replaceFirst("^" + EACH, "")))
                .limit(row.startsWith(EACH) ? Long.MAX_VALUE : 1)
                .map(cells -> Rounding.of(median(table.cell(cells, column))))
                .toList();
        if (!figures.isEmpty()) {
          return String.join(" / ", figures) + mark(part);
        }
      }
    }
    throw new IllegalArgumentException("No saved figure at " + address);
  }

  /** Compares by paired ratios alone, since the stores' medians can point the other way. */
  private String headline(boolean intervals) {
    List<List<String>> rows = new ArrayList<>();
    for (Table table : result(HEADLINE_PART).tables()) {
      if (table.title().matches("(1|64) (remote )?callers?( on [a-z ]+)?")) {
        List<String> row = new ArrayList<>();
        row.add(table.title() + mark(HEADLINE_PART));
        row.add(table.cell("leasehold", "Cycles/s").map(Rounding::of).orElseThrow());
        PEERS.forEach(peer ->
            row.add(
                table
                    .cell(peer, "Ratio")
                    .map(Rounding::of)
                    .map(it -> intervals ? it : it.replaceFirst(" \\[.*", ""))
                    .orElse("–")));
        rows.add(row);
      }
    }
    List<String> header = List.of("", "Cycles/s", "÷ jgroups-raft", "÷ ZooKeeper", "÷ etcd");
    return new Table("", header, rows).markdown();
  }

  private static String median(String withRange) {
    return withRange.replaceFirst(" \\(.*", "");
  }
}
