package io.leasehold.server.cli;

import io.leasehold.server.wire.SnapshotAnswer;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "snapshot",
    mixinStandardHelpOptions = true,
    description = {
      "Save, verify or restore a backup, or compact a member's Raft log.",
      "Without a subcommand, takes a snapshot on one member so that it can compact its log."
          + " Each member also does that automatically."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    subcommands = {
      SnapshotSaveCommand.class,
      SnapshotStatusCommand.class,
      SnapshotRestoreCommand.class
    })
final class SnapshotCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;

  @Option(
      names = "--member",
      paramLabel = "ID",
      description = "The member that takes the snapshot (default: the one that is connected).")
  private @Nullable String member;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  SnapshotCommand() {}

  @Override
  public Integer call() {
    try (Connection connection = target.open(spec)) {
      SnapshotAnswer taken =
          Progress.during(spec, "Taking a snapshot", _ -> connection.snapshot(member));
      json.print(
          spec,
          List.of(taken),
          _ -> "The newest snapshot of " + taken.node() + " is at index " + taken.index() + ".\n");
      return 0;
    }
  }
}
