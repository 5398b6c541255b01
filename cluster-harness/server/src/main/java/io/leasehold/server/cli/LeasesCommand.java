package io.leasehold.server.cli;

import io.leasehold.server.wire.LeaseRow;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "leases",
    mixinStandardHelpOptions = true,
    description = "List leases with their holders, fencing tokens and remaining time.")
final class LeasesCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;
  @Mixin private NamePrefix prefix;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  LeasesCommand() {}

  @Override
  public Integer call() {
    String start = prefix.checked(spec);
    String none = start.isEmpty() ? "No lease is held.\n" : "No lease with this prefix is held.\n";
    try (Connection connection = target.open(spec)) {
      List<LeaseRow> leases = connection.leases(start);
      json.print(spec, leases, colors -> leases.isEmpty() ? none : LeaseTable.of(leases, colors));
      return 0;
    }
  }
}
