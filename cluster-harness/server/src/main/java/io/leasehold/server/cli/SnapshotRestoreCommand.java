package io.leasehold.server.cli;

import io.leasehold.store.BackupContents;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.backup.BackupFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Create the data directory of one node of a new cluster from a backup.",
      "Stop the old cluster first. Restore the same file on every new node, then"
          + " start the nodes with the same --cluster, --members and --dir. Never"
          + " restore again once one of them has started. New fencing tokens exceed all"
          + " of the old cluster's. Every lease gets a full TTL from the first leader election."
    })
final class SnapshotRestoreCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "The backup file.")
  private Path file;

  @Mixin private NewMemberOptions member;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  SnapshotRestoreCommand() {}

  @Override
  public Integer call() {
    ParentOptions.rejectIgnored(spec);
    StoreConfig config = member.store(spec);
    try {
      BackupFile.Restored restored = StoreNode.restore(file, config, member.holderWait());
      BackupContents backup = restored.contents();
      PrintWriter out = spec.commandLine().getOut();
      out.println(
          "Restored node %s of cluster %s from a backup of cluster %s at index %s, saved %s"
              .formatted(
                  config.nodeId(),
                  config.cluster(),
                  backup.cluster(),
                  backup.index(),
                  backup.savedAt()));
      BackupText.of(file).summary().forEach(out::println);
      out.println("Later grants are missing. Keep every node of the old cluster stopped.");
      out.println(member.waitAdvice(restored.longestTtl()));
      out.println(member.clientAdvice());
      out.flush();
      return 0;
    } catch (StoreStartException e) {
      throw new CommandFailedException(String.valueOf(e.getMessage()));
    }
  }
}
