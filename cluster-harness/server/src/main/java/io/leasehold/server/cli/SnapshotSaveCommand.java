package io.leasehold.server.cli;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.server.node.Journal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "save",
    mixinStandardHelpOptions = true,
    description = {
      "Save a backup, and report its lease count and index.",
      "Keeps the file, but exits "
          + SnapshotSaveCommand.UNCONFIRMED
          + ", if no majority confirmed it."
    })
final class SnapshotSaveCommand implements Callable<Integer> {

  /** The exit code for a saved backup that may lack acknowledged changes. */
  static final int UNCONFIRMED = 3;

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "The backup file, which must not exist yet.")
  private Path file;

  @Mixin private ConnectionOptions target;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  SnapshotSaveCommand() {}

  @Override
  public Integer call() {
    try (Connection connection = target.open(spec)) {
      String source = save(connection);
      BackupText backup = BackupText.of(file);
      PrintWriter out = spec.commandLine().getOut();
      out.println("Saved a backup of " + source + ": " + file);
      backup.summary().forEach(out::println);
      out.flush();
      if (backup.isConfirmed()) {
        return 0;
      }
      PrintWriter err = spec.commandLine().getErr();
      err.println(
          Journal.ofStderr()
              .error(
                  "%s: %s is saved, but may lack acknowledged changes, because no majority confirmed it; save another backup once the cluster has a quorum, or allow exit code %s"
                      .formatted(spec.qualifiedName(), file, UNCONFIRMED)));
      err.flush();
      return UNCONFIRMED;
    }
  }

  /**
   * Downloads the backup to a temporary file, which gets its final name once it is complete and
   * synced. Returns a description of the backup's source.
   */
  private String save(Connection connection) {
    try (ScratchDirectory scratch = new ScratchDirectory()) {
      Path download = scratch.createIn(writableDirectory()).resolve("unfinished");
      String source =
          Progress.during(
              spec,
              "Saving a backup",
              progress -> connection.backup(download, progress::transferred));
      PlatformFiles.CURRENT.force(download);
      PlatformFiles.CURRENT.publish(download, file);
      return source;
    } catch (FileAlreadyExistsException _) {
      throw alreadyExists();
    } catch (IOException e) {
      throw new CommandFailedException(
          "%s cannot be written (%s); check its directory and the free space".formatted(file, e));
    }
  }

  private CommandFailedException alreadyExists() {
    return new CommandFailedException(file + " already exists; choose another file");
  }

  private Path writableDirectory() {
    if (Files.exists(file)) {
      throw alreadyExists();
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      throw new CommandFailedException("directory not found: " + directory);
    }
    if (!Files.isWritable(directory)) {
      throw new CommandFailedException(directory + " is not writable; choose another directory");
    }
    return directory;
  }
}
