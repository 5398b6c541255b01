package io.leasehold.server.cli;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.LeaseRow;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi.Style;

/** Formats leases as a table. */
final class LeaseTable {
  private LeaseTable() {}

  static String of(List<LeaseRow> leases, Colors colors) {
    String value = leases.stream().anyMatch(lease -> lease.value() != null) ? "VALUE" : "";
    Table table =
        new Table("LEASE", "OWNER", "NODE", "TOKEN", "TTL", "REMAINING", "WAITERS", "", value);
    for (LeaseRow lease : leases) {
      table.add(
          new Table.Cell(Quoted.line(lease.name()), Style.fg_cyan),
          Table.Cell.plain(lease.holder() == null ? "-" : Quoted.line(lease.holder().owner())),
          Table.Cell.plain(lease.holder() == null ? "-" : Quoted.line(lease.holder().node())),
          Table.Cell.plain(lease.fencingToken() == null ? "-" : lease.fencingToken().toString()),
          duration(lease.ttlMillis()),
          duration(lease.remainingMillis()),
          Table.Cell.plain(Integer.toString(lease.waiters())),
          new Table.Cell(lease.revoked() ? "revoked, still held" : "", Style.fg_yellow),
          Table.Cell.plain(lease.value() == null ? "" : Quoted.line(lease.value())));
    }
    return table.text(colors);
  }

  private static Table.Cell duration(@Nullable Long millis) {
    return Table.Cell.plain(
        millis == null ? "-" : DurationFormat.rounded(Duration.ofMillis(millis)));
  }
}
