package io.leasehold.harness.cli;

import io.leasehold.store.BackupContents;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.StoreNode;
import io.leasehold.store.StoreStartException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes the folder of a member of a new cluster that begins with a backup. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Make the data folder of one node of a new cluster from a backup.",
      "Stop the old cluster first. Do this on every node of the new one, with the same file, and then"
          + " start them with the same --cluster, --members and --dir; never again once one of them has"
          + " been started. Its tokens are greater than"
          + " all of the old cluster; every hold has its whole time to live from the first leader on."
    })
final class SnapshotRestoreCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "The backup.")
  private Path file;

  @Mixin private NewMemberOptions member;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  SnapshotRestoreCommand() {}

  @Override
  public Integer call() {
    StoreConfig config = member.store(spec);
    try {
      BackupContents backup = StoreNode.restore(file, config);
      PrintWriter out = spec.commandLine().getOut();
      out.println(
          "Node %s of cluster %s begins with what cluster %s held at entry %s, saved %s"
              .formatted(
                  config.nodeId(),
                  config.cluster(),
                  backup.cluster(),
                  backup.index(),
                  backup.savedAt()));
      BackupText text = BackupText.of(file);
      text.summary().forEach(out::println);
      out.println(text.restoreAdvice());
      out.flush();
      return 0;
    } catch (StoreStartException e) {
      throw new CommandFailedException(String.valueOf(e.getMessage()));
    }
  }
}
