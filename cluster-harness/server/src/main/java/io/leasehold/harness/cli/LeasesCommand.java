package io.leasehold.harness.cli;

import io.leasehold.harness.DurationNotation;
import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.LeaseRow;
import io.leasehold.harness.wire.Wire;
import io.leasehold.text.Quoted;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Shows who holds what. */
@Command(
    name = "leases",
    mixinStandardHelpOptions = true,
    description = "List leases with their holders, fencing tokens and remaining time.")
final class LeasesCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private NodeAddress node;

  @Mixin private JsonOutput json;
  @Mixin private NamePrefix prefix;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  LeasesCommand() {}

  @Override
  public Integer call() {
    String start = prefix.checked(spec);
    List<LeaseRow> leases =
        NodeClient.await(start.isEmpty() ? node.client().list() : node.client().listPrefix(start));
    PrintWriter out = spec.commandLine().getOut();
    if (json.isWanted()) {
      leases.forEach(lease -> out.println(Wire.text(lease)));
    } else {
      String value = leases.stream().anyMatch(lease -> lease.value() != null) ? "VALUE" : "";
      Table table =
          new Table("LEASE", "OWNER", "NODE", "TOKEN", "TTL", "REMAINING", "WAITERS", "", value);
      leases.forEach(lease -> table.add(cells(lease)));
      String none =
          start.isEmpty() ? "No lease is held.\n" : "No lease with this prefix is held.\n";
      out.print(leases.isEmpty() ? none : table.text(Ink.of(spec.commandLine())));
    }
    out.flush();
    return 0;
  }

  private static Table.Cell[] cells(LeaseRow lease) {
    return new Table.Cell[] {
      new Table.Cell(Quoted.line(lease.name()), Style.fg_cyan),
      Table.Cell.plain(lease.holder() == null ? "-" : Quoted.line(lease.holder().owner())),
      Table.Cell.plain(lease.holder() == null ? "-" : Quoted.line(lease.holder().node())),
      Table.Cell.plain(lease.fencingToken() == null ? "-" : lease.fencingToken().toString()),
      Table.Cell.plain(
          lease.ttlMillis() == null
              ? "-"
              : DurationNotation.of(Duration.ofMillis(lease.ttlMillis()))),
      Table.Cell.plain(seconds(lease.remainingMillis())),
      Table.Cell.plain(Integer.toString(lease.waiters())),
      new Table.Cell(lease.revoked() ? "revoked, not confirmed yet" : "", Style.fg_yellow),
      Table.Cell.plain(lease.value() == null ? "" : Quoted.line(lease.value()))
    };
  }

  private static String seconds(@Nullable Long millis) {
    return millis == null ? "-" : String.format(Locale.ROOT, "%.1fs", millis / 1000.0);
  }
}
