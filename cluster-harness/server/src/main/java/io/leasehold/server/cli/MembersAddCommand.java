package io.leasehold.server.cli;

import io.leasehold.store.Member;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "add",
    mixinStandardHelpOptions = true,
    description = {
      "Add a member, or replace one that lost its data directory.",
      "Start the new node first, with an empty data directory and all members in"
          + " --members. With --http, send this command to an existing member. It returns once the"
          + " node has caught up and, unless it was started with --listener, become a voter."
    })
final class MembersAddCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "ID=HOST:PORT", description = "The new member's ID and Raft address.")
  private String added;

  @Mixin private ConnectionOptions target;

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
    try (Connection connection = target.open(spec)) {
      Membership members =
          Progress.during(
              spec, "Waiting for " + member.id() + " to join", _ -> connection.addMember(member));
      json.print(
          spec,
          List.of(members.json()),
          colors -> member.id() + " is now a member.\n" + members.table(colors));
      return 0;
    }
  }
}
