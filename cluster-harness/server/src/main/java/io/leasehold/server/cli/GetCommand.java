package io.leasehold.server.cli;

import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.LeaseRow;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "get",
    mixinStandardHelpOptions = true,
    description = {
      "Show one lease's holder, fencing token, remaining time and value.",
      "Exits 1 if the lease is free."
    })
final class GetCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "NAME", description = "The lease name.")
  private String name;

  @Mixin private ConnectionOptions target;
  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  GetCommand() {}

  @Override
  public Integer call() {
    try (Connection connection = target.open(spec)) {
      LeaseRow lease = connection.find(name);
      boolean held = lease.holder() != null;
      json.print(
          spec,
          List.of(lease),
          colors ->
              held ? LeaseTable.of(List.of(lease), colors) : Quoted.text(name) + " is free.\n");
      return held ? 0 : 1;
    }
  }
}
