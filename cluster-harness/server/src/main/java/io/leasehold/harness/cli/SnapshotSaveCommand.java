package io.leasehold.harness.cli;

import java.io.PrintWriter;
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
    description =
        "Save a backup, and report its lease count, index and whether a majority confirmed it.")
final class SnapshotSaveCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "The backup file, which must not exist yet.")
  private Path file;

  @Mixin private ConnectionOptions target;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  SnapshotSaveCommand() {}

  @Override
  public Integer call() {
    try (Connection connection = target.open(spec)) {
      requireWritable();
      String source =
          Progress.during(
              spec, "Saving a backup", progress -> connection.backup(file, progress::transferred));
      BackupText backup = BackupText.of(file);
      PrintWriter out = spec.commandLine().getOut();
      out.println("Saved a backup of " + source + ": " + file);
      backup.summary().forEach(out::println);
      out.flush();
      return 0;
    }
  }

  private void requireWritable() {
    if (Files.exists(file)) {
      throw new CommandFailedException(file + " already exists; choose another file");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      throw new CommandFailedException("directory not found: " + directory);
    }
    if (!Files.isWritable(directory)) {
      throw new CommandFailedException(directory + " is not writable; choose another directory");
    }
  }
}
