package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.StatusView;
import io.leasehold.harness.wire.Wire;
import io.leasehold.store.Member;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Takes a node into the group. */
@Command(
    name = "add",
    mixinStandardHelpOptions = true,
    description = {
      "Add a member, or replace one that lost its data directory.",
      "Start the new node first, with an empty data directory and all members in"
          + " --members. Send this command to an existing member. It returns once the"
          + " node has caught up and, unless it was started with --listener, become a voter."
    })
final class MembersAddCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "ID=HOST:PORT", description = "The new member's ID and Raft address.")
  private String added;

  @Mixin private NodeAddress node;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  MembersAddCommand() {}

  @Override
  public Integer call() {
    Member member;
    try {
      member = Member.parse(added);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    StatusView members = NodeClient.await(node.client().addMember(member.id(), member.address()));
    PrintWriter out = spec.commandLine().getOut();
    if (json.isWanted()) {
      out.println(Wire.text(members));
    } else {
      out.println(member.id() + " is now a member.");
      out.print(MembersCommand.table(members, Ink.of(spec.commandLine())));
    }
    out.flush();
    return 0;
  }
}
