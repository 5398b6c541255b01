package io.leasehold.server.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "members",
    mixinStandardHelpOptions = true,
    description = {
      "List, add or remove cluster members.",
      "Membership can be changed while the cluster runs and leases are held."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    subcommands = {MembersAddCommand.class, MembersRemoveCommand.class})
final class MembersCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  MembersCommand() {}

  @Override
  public Integer call() {
    try (Connection connection = target.open(spec)) {
      Membership members = connection.members();
      String footnote = members.footnote().map(line -> line + "\n").orElse("");
      json.print(spec, List.of(members.json()), colors -> members.table(colors) + footnote);
      return 0;
    }
  }
}
