package io.leasehold.bench.release;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Turns saved results into the manual's tables, and marks each figure with its {@link Origins}. */
record Views(Map<String, Result> results) {

  private static final List<String> PEERS = List.of("jgroups", "zookeeper", "etcd");
  private static final List<String> STORES = join(List.of("leasehold"), PEERS);
  private static final String MARK = "mark ";
  private static final String LOSSES = "Clients that lost a lease";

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
    return Pages.fill(page, new Views(shown)::render);
  }

  /** Returns the parts that a view reads. */
  List<String> parts(String view) {
    return switch (view) {
      case "conditions" -> List.of();
      case "headline" -> List.of(headlinePart(), "new-cluster", "kill-loopback");
      case "throughput", "latency" -> List.of("comparison");
      case "fleets" ->
          Part.ALL.stream()
              .filter(Part::isFleet)
              .map(Part::name)
              .filter(results::containsKey)
              .toList();
      default ->
          view.contains("; ")
              ? List.of(view.substring(0, view.indexOf("; ")))
              : List.of(view.replaceFirst("^" + MARK, "").split(" ", -1));
    };
  }

  /**
   * Renders a named summary, a figure ({@code PART; ROW; COLUMN}), only a part's mark ({@code mark
   * PART}), or the named parts' tables.
   */
  String render(String view) {
    if (view.startsWith(MARK)) {
      return mark(view.substring(MARK.length()));
    }
    return switch (view) {
      case "conditions" -> Origins.of(results.values()).legend();
      case "headline" -> headline();
      case "throughput" -> throughput();
      case "latency" -> latency();
      case "fleets" -> fleets();
      default ->
          view.contains("; ") ? figure(List.of(view.split("; ", -1))) : tablesOf(parts(view));
    };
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

  /** Reads the first row that starts with the given text, in a table that has the column. */
  private String figure(List<String> address) {
    if (address.size() != 3) {
      throw new IllegalArgumentException(address + " is not PART; ROW; COLUMN");
    }
    for (Table table : result(address.get(0)).tables()) {
      for (List<String> row : table.rows()) {
        if (row.get(0).startsWith(address.get(1)) && table.header().contains(address.get(2))) {
          return median(table.cell(row, address.get(2))) + mark(address.get(0));
        }
      }
    }
    throw new IllegalArgumentException("No saved figure at " + address);
  }

  private Stream<Table> scenarios(String part) {
    return result(part).tables().stream().filter(table -> table.header().contains("Ratio"));
  }

  /** The full comparison has the same rows, and stands in until the short one is measured. */
  private String headlinePart() {
    return results.containsKey("comparison-short") ? "comparison-short" : "comparison";
  }

  private String headline() {
    String mark = mark(headlinePart());
    List<List<String>> rows = new ArrayList<>();
    scenarios(headlinePart())
        .filter(table -> table.title().matches("(1|64) (remote )?callers?( on [a-z ]+)?"))
        .forEach(
            table -> rows.add(byStore(table.title() + ", cycles/s" + mark, table, "Cycles/s")));
    rows.add(
        byStore(
            "A new cluster's first minute, acquire p50, ms" + mark("new-cluster"),
            result("new-cluster").tables().get(0),
            "Acquire p50, ms"));
    Table kill = result("kill-loopback").tables().get(0);
    rows.add(
        List.of(
            "Leader killed until both survivors acquire, s" + mark("kill-loopback"),
            median(kill.cell("current", "Both acquire, s").orElseThrow()),
            "–",
            "–",
            median(kill.cell("etcd", "Both acquire, s").orElseThrow())));
    return markdown(List.of("", "Leasehold", "jgroups-raft", "ZooKeeper", "etcd"), rows);
  }

  private static String median(String withRange) {
    return withRange.replaceFirst(" \\(.*", "");
  }

  private static List<String> byStore(String label, Table table, String column) {
    return join(List.of(label), cells(table, STORES, column));
  }

  private static List<String> cells(Table table, List<String> stores, String column) {
    return stores.stream().map(store -> table.cell(store, column).orElse("–")).toList();
  }

  private String throughput() {
    List<String> others = join(PEERS, List.of("floor"));
    return markdown(
        List.of(
            "Row",
            "Leasehold, per s",
            "÷ jgroups-raft",
            "÷ ZooKeeper",
            "÷ etcd",
            "÷ floor",
            "Failures"),
        scenarios("comparison")
            .map(
                table ->
                    Stream.of(
                            List.of(table.title() + mark("comparison")),
                            cells(table, List.of("leasehold"), table.header().get(1)),
                            cells(table, others, "Ratio"),
                            cells(table, List.of("leasehold"), "Failures"))
                        .flatMap(List::stream)
                        .toList())
            .toList());
  }

  private String latency() {
    return markdown(
        List.of("Row", "p50, ms", "p99, ms", "CPU, µs", "JIT, % of the CPU time"),
        scenarios("comparison")
            .map(
                table ->
                    join(
                        List.of(table.title() + mark("comparison")),
                        Stream.of(table.header().get(3), "p99, ms", "CPU, µs each", "JIT, %")
                            .map(column -> String.join(" / ", cells(table, STORES, column)))
                            .toList()))
            .toList());
  }

  /** Leaves out the phases between the scenarios, unless a client lost a lease there. */
  private String fleets() {
    List<String> columns =
        List.of("Phase", "Took, s", LOSSES, "Least validity left, s", "All served after, s");
    List<List<String>> rows = new ArrayList<>();
    for (String part : parts("fleets")) {
      for (Table table : result(part).tables()) {
        for (List<String> row :
            table.header().contains(LOSSES) ? table.rows() : List.<List<String>>of()) {
          if (!row.get(0).matches("settle|rest|create newcomers")
              || !table.cell(row, LOSSES).equals("0")) {
            String run =
                "`"
                    + part
                    + "`"
                    + (table.title().startsWith("zookeeper") ? ", ZooKeeper" : "")
                    + mark(part);
            rows.add(join(List.of(run), columns.stream().map(it -> table.cell(row, it)).toList()));
          }
        }
      }
    }
    return markdown(join(List.of("Part"), columns), rows);
  }

  /** Merges tables with the same columns, and names the origin of each row. */
  private String tablesOf(List<String> parts) {
    Map<List<String>, List<Table>> byHeader = new LinkedHashMap<>();
    for (String part : parts) {
      for (Table table : result(part).tables()) {
        if (!table.title().equals("Environment")) {
          byHeader
              .computeIfAbsent(table.header(), header -> new ArrayList<>())
              .add(
                  new Table(
                      parts.size() > 1 ? part : table.title(),
                      table.header(),
                      marked(table, part)));
        }
      }
    }
    return byHeader.values().stream().map(Views::merged).collect(joining("\n"));
  }

  /** The first cell carries the mark of its row. */
  private List<List<String>> marked(Table table, String part) {
    return table.rows().stream()
        .map(row -> join(List.of(row.get(0) + mark(part)), row.subList(1, row.size())))
        .toList();
  }

  private static String merged(List<Table> tables) {
    if (tables.size() == 1) {
      return tables.get(0).markdown();
    }
    return markdown(
        join(List.of("Run"), tables.get(0).header()),
        tables.stream()
            .flatMap(
                table ->
                    table.rows().stream().map(row -> join(List.of("`" + table.title() + "`"), row)))
            .toList());
  }

  private static String markdown(List<String> header, List<List<String>> rows) {
    return new Table("", header, rows).markdown();
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
