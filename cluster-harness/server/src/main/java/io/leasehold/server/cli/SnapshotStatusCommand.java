package io.leasehold.server.cli;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.member.storage.backup.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Verify a backup's checksums and show what it contains.",
      "Works offline, on a copy in the temporary directory. Exits 1 if the backup is damaged."
    })
final class SnapshotStatusCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "The backup file.")
  private Path file;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  SnapshotStatusCommand() {}

  /**
   * The JSON output.
   *
   * @param majorityConfirmed null if the backup does not record it
   */
  record Summary(
      String cluster,
      String savedAt,
      long index,
      long leases,
      @Nullable Boolean majorityConfirmed,
      long longestTtlMillis,
      long sizeBytes) {}

  @Override
  public Integer call() {
    Summary summary = Progress.during(spec, "Verifying the backup", _ -> verify());
    json.print(spec, List.of(summary), colors -> text(summary, colors));
    return 0;
  }

  private Summary verify() {
    try (ScratchDirectory scratch = new ScratchDirectory()) {
      BackupFile.Verified backup = new BackupFile(file).verify(createTemporary(scratch));
      return new Summary(
          backup.contents().cluster(),
          backup.contents().savedAt().toString(),
          backup.contents().index(),
          backup.leases(),
          backup.majorityConfirmed().orElse(null),
          backup.longestTtl().toMillis(),
          Files.size(file));
    } catch (IOException e) {
      throw new CommandFailedException(
          "%s cannot be verified (%s); fix the cause, or use another backup"
              .formatted(file, Quoted.line(String.valueOf(e.getMessage()))));
    }
  }

  private Path createTemporary(ScratchDirectory scratch) {
    try {
      return scratch.createIn(Path.of(System.getProperty("java.io.tmpdir")));
    } catch (IOException e) {
      throw new CommandFailedException(
          "%s cannot be verified (%s); name a writable directory with JAVA_OPTS_LEASEHOLD=-Djava.io.tmpdir=DIR"
              .formatted(file, Quoted.line(String.valueOf(e.getMessage()))));
    }
  }

  private String text(Summary summary, Colors colors) {
    return colors.line(Style.fg_green, file + " is intact.")
        + new Fields(colors)
            .add("cluster", summary.cluster())
            .add("saved", summary.savedAt())
            .add("index", summary.index())
            .add("leases", summary.leases())
            .add(
                "longest TTL",
                DurationFormat.roundedUp(Duration.ofMillis(summary.longestTtlMillis())))
            .add("size", ByteSize.of(summary.sizeBytes()))
            .text()
        + BackupText.confirmation(Optional.ofNullable(summary.majorityConfirmed()))
        + "\n";
  }
}
