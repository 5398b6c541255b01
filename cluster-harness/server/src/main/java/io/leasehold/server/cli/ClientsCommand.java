package io.leasehold.server.cli;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterUsage;
import io.leasehold.store.protocol.proto.AdminProtos.MemberUsage;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "clients",
    mixinStandardHelpOptions = true,
    description = {
      "Show what each client identity uses.",
      "Counts connections, sessions, leases and watches, and warns of limits that are nearly reached. Needs the right of an admin or a monitor."
    })
final class ClientsCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ClientOptions client;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  ClientsCommand() {}

  /** One line of the output. */
  record Row(String identity, int connections, int sessions, int leases, int watches) {
    static Row of(MemberUsage.Identity usage) {
      return new Row(
          usage.getName(),
          usage.getConnections(),
          usage.getSessions(),
          usage.getLeases(),
          usage.getWatches());
    }
  }

  @Override
  public Integer call() {
    try (ClientPortConnection connection = new ClientPortConnection(client.config(spec))) {
      ClusterUsage usage = connection.clients();
      List<Row> rows = usage.getIdentitiesList().stream().map(Row::of).toList();
      json.print(spec, rows, table(rows)::text);
      usage.getWarningsList().forEach(this::warn);
      if (usage.hasFleetWarning()) {
        warn(usage.getFleetWarning());
      }
      return 0;
    }
  }

  private static Table table(List<Row> rows) {
    Table table = new Table("IDENTITY", "CONNECTIONS", "SESSIONS", "LEASES", "WATCHES");
    for (Row row : rows) {
      table.add(
          Quoted.line(row.identity()),
          String.valueOf(row.connections()),
          String.valueOf(row.sessions()),
          String.valueOf(row.leases()),
          String.valueOf(row.watches()));
    }
    return table;
  }

  private void warn(String text) {
    spec.commandLine().getErr().println("warning: " + text);
    spec.commandLine().getErr().flush();
  }
}
