package io.leasehold.harness.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Show the health, role, term and applied index of all members.",
      "Needs no quorum, and exits 1 if the cluster is not serving. With --http, shows that node"
          + " and exits 1 if it is not serving."
    })
final class StatusCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  StatusCommand() {}

  @Override
  public Integer call() {
    try (Connection connection = target.open(spec)) {
      StatusReport report = connection.status();
      json.print(spec, report.json(), report::text);
      return report.serves() ? 0 : 1;
    }
  }
}
