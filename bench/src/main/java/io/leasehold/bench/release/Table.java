package io.leasehold.bench.release;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A Markdown table.
 *
 * @param title the last line of text before the table, without a heading's marks
 */
record Table(String title, List<String> header, List<List<String>> rows) {

  static List<Table> parseAll(String text) {
    List<Table> tables = new ArrayList<>();
    String title = "";
    boolean inTable = false;
    for (String line : text.lines().toList()) {
      boolean isRow = line.startsWith("|");
      if (!isRow && !line.isBlank()) {
        title = line.replaceFirst("^#+ ", "");
      } else if (isRow && !inTable) {
        tables.add(new Table(title, cells(line), new ArrayList<>()));
      } else if (isRow && !line.matches("[|: -]+")) {
        tables.getLast().rows.add(cells(line));
      }
      inTable = isRow;
    }
    return tables;
  }

  private static List<String> cells(String line) {
    return Stream.of(line.substring(1).split("\\|", 0)).map(String::strip).toList();
  }

  /** Returns a cell of the first row that starts with this text; empty if there is no such row. */
  Optional<String> cell(String row, String column) {
    return rows.stream()
        .filter(cells -> cells.getFirst().equals(row))
        .findFirst()
        .map(cells -> cell(cells, column));
  }

  /** Of several columns with one heading, reads the first. */
  String cell(List<String> row, String column) {
    if (!header.contains(column)) {
      throw new IllegalArgumentException("No column '" + column + "' in " + header);
    }
    return row.get(header.indexOf(column));
  }

  /** Aligns the first column to the left, and the others to the right. */
  String markdown() {
    List<String> rule =
        IntStream.range(0, header.size()).mapToObj(i -> i == 0 ? "---" : "--:").toList();
    return Stream.concat(Stream.of(header, rule), rows.stream())
        .map(cells -> "| " + String.join(" | ", cells) + " |\n")
        .collect(joining());
  }
}
