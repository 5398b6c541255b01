package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.SnapshotAnswer;
import io.leasehold.harness.wire.Wire;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Has a node take a snapshot. */
@Command(
    name = "snapshot",
    mixinStandardHelpOptions = true,
    description = {
      "Take a snapshot on one node so that it can compact its Raft log.",
      "Each node also takes snapshots automatically.",
      "The subcommands save a backup and restore it into a new cluster."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    subcommands = {SnapshotSaveCommand.class, SnapshotRestoreCommand.class})
final class SnapshotCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private AddressUnlessBelow node;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  SnapshotCommand() {}

  @Override
  public Integer call() {
    SnapshotAnswer taken = NodeClient.await(node.client(spec).snapshot());
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        json.isWanted()
            ? Wire.text(taken)
            : "The newest snapshot of " + taken.node() + " is at index " + taken.index() + ".");
    out.flush();
    return 0;
  }
}
