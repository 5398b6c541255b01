package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeClient;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Fetches a backup of what a node holds. */
@Command(
    name = "save",
    mixinStandardHelpOptions = true,
    description =
        "Save a backup, and report its lease count, index and whether a majority confirmed it.")
final class SnapshotSaveCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "The backup file, which must not exist yet.")
  private Path file;

  @Mixin private NodeAddress node;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  SnapshotSaveCommand() {}

  @Override
  public Integer call() {
    if (Files.exists(file)) {
      throw new CommandFailedException(file + " already exists; choose another file");
    }
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null || !Files.isDirectory(folder)) {
      throw new CommandFailedException("directory not found: " + folder);
    }
    Path saved = NodeClient.await(node.client().backup(file));
    BackupText backup = BackupText.of(saved);
    PrintWriter out = spec.commandLine().getOut();
    out.println("Saved a backup of the node at " + node + ": " + saved);
    backup.summary().forEach(out::println);
    out.flush();
    return 0;
  }
}
