package io.leasehold.server.cli;

import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.MemberReport;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi.Style;

/** The status of all members: a table, followed by their problems. */
record ClusterReport(String cluster, List<MemberReport> members, OptionalInt failureTolerance)
    implements StatusReport {
  @Override
  public boolean serves() {
    return members.stream().anyMatch(MemberReport::healthy);
  }

  @Override
  public List<MemberReport> json() {
    return members;
  }

  @Override
  public String text(Colors colors) {
    Table table =
        new Table(
            "MEMBER", "ROLE", "HEALTH", "TERM", "APPLIED", "ADDRESS", "CLIENT ADDRESS", "RELEASE");
    StringBuilder problems = new StringBuilder();
    for (MemberReport member : members) {
      table.add(
          cell(member.node()),
          cell(member.role() == null && member.listener() ? "LISTENER" : member.role()),
          new Table.Cell(member.state(), style(member)),
          cell(member.term()),
          cell(member.appliedIndex()),
          cell(member.address()),
          cell(member.clientAddress()),
          cell(member.release()));
      String problem = member.healthy() ? member.warning() : member.reason();
      if (problem != null) {
        String text = escapeProblems(problem);
        problems.append(colors.line(style(member), Quoted.line(member.node()) + ": " + text));
      }
    }
    return headline(colors, problems.isEmpty()) + table.text(colors) + problems;
  }

  /** Escapes each problem separately, because {@link Quoted#line} would truncate a long list. */
  static String escapeProblems(String problems) {
    return Stream.of(problems.split("; ", -1)).map(Quoted::line).collect(Collectors.joining("; "));
  }

  private String headline(Colors colors, boolean ready) {
    String subject = "Cluster " + Quoted.line(cluster);
    if (!serves()) {
      return colors.line(Style.fg_red, subject + " is not serving.");
    }
    return ready
        ? colors.line(Style.fg_green, subject + " is serving.")
        : colors.line(Style.fg_yellow, subject + " is serving but degraded.");
  }

  private static Style style(MemberReport member) {
    if (!member.healthy()) {
      return Style.fg_red;
    }
    return member.warning() == null ? Style.fg_green : Style.fg_yellow;
  }

  private static Table.Cell cell(@Nullable Object value) {
    return Table.Cell.plain(value == null ? "-" : Quoted.line(value.toString()));
  }
}
