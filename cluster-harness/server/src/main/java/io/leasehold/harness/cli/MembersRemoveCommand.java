package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.StatusView;
import io.leasehold.harness.wire.Wire;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Takes a member out of the group. */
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

  @Mixin private NodeAddress node;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  MembersRemoveCommand() {}

  @Override
  public Integer call() {
    StatusView members = NodeClient.await(node.client().removeMember(removed));
    PrintWriter out = spec.commandLine().getOut();
    if (json.isWanted()) {
      out.println(Wire.text(members));
    } else {
      out.println(removed + " is no longer a member.");
      out.print(MembersCommand.table(members, Ink.of(spec.commandLine())));
    }
    out.flush();
    return 0;
  }
}
