package io.leasehold.server.cli;

import io.leasehold.internal.partition.GroupStatus;
import io.leasehold.internal.partition.GroupStatus.Held;
import io.leasehold.internal.partition.GroupStatus.Participant;
import io.leasehold.internal.partition.GroupStatus.State;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.internal.text.Ranges;
import io.leasehold.server.cli.Table.Cell;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi.Style;

/** Formats a group of partitions as a summary and two tables. */
final class GroupText {
  private GroupText() {}

  static String of(GroupStatus group, Colors colors) {
    return summary(group, colors)
        + "\n\n"
        + workers(group).text(colors)
        + "\n"
        + partitions(group).text(colors);
  }

  private static String summary(GroupStatus group, Colors colors) {
    String start = "Group " + Quoted.text(group.group());
    Integer count = group.count();
    if (count == null) {
      return start
          + " uses an unknown format, so unowned partitions are not shown; upgrade this command.";
    }
    List<Integer> unowned = group.unowned();
    return "%s: %s of %s partitions owned".formatted(start, count - unowned.size(), count)
        + (unowned.isEmpty()
            ? ""
            : "; " + colors.paint(Style.fg_red, "unowned: " + Ranges.of(unowned)));
  }

  private static Table workers(GroupStatus group) {
    Table table = new Table("WORKER", "NODE", "STATE", "OWNS", "COUNT", "CAP", "PRIORITY", "VALUE");
    for (Participant worker : group.workers()) {
      table.add(
          new Cell(Quoted.line(worker.id()), Style.fg_cyan),
          cell(worker.node()),
          new Cell(
              worker.state().name(),
              worker.state() == State.REGISTERED ? Style.reset : Style.fg_yellow),
          cell(worker.partitions().size()),
          cell(worker.count()),
          cell(worker.cap()),
          cell(worker.priority()),
          cell(worker.value()));
    }
    return table;
  }

  private static Table partitions(GroupStatus group) {
    Map<Integer, Cell[]> rows = new TreeMap<>();
    for (Held held : group.partitions()) {
      rows.put(
          held.partition(),
          new Cell[] {
            cell(held.partition()),
            cell(held.worker()),
            cell(held.fencingToken()),
            cell(DurationFormat.rounded(Duration.ofMillis(held.remainingMillis()))),
            cell(held.waiters()),
            new Cell(held.revoked() ? "revoked, still held" : "", Style.fg_yellow)
          });
    }
    Cell blank = Cell.plain("");
    for (int free : group.unowned()) {
      rows.put(
          free,
          new Cell[] {cell(free), new Cell("unowned", Style.fg_red), blank, blank, blank, blank});
    }
    Table table = new Table("PARTITION", "WORKER", "TOKEN", "REMAINING", "WAITERS", "");
    rows.values().forEach(table::add);
    return table;
  }

  private static Cell cell(@Nullable Object value) {
    return Cell.plain(value == null ? "-" : Quoted.line(value.toString()));
  }
}
