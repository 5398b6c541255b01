package io.leasehold.server.cli;

import io.leasehold.internal.text.Quoted;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description = {
      "Remove a member permanently. A leader transfers leadership first.",
      "Stop the node before or afterwards; its leases expire. The request is"
          + " rejected if the remaining members would have no quorum. To rejoin, the"
          + " node needs an empty data directory and 'members add'."
    })
final class MembersRemoveCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "ID", description = "The member's ID.")
  private String removed;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  MembersRemoveCommand() {}

  @Override
  public Integer call() {
    String id = Quoted.line(removed);
    try (Connection connection = target.open(spec)) {
      Membership members =
          Progress.during(spec, "Removing " + id, _ -> connection.removeMember(removed));
      json.print(
          spec,
          List.of(members.json()),
          colors -> id + " is no longer a member.\n" + members.table(colors));
      return 0;
    }
  }
}
