package io.leasehold.harness.chaos;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The directory for a run's report, history and logs. */
record ReportDirectory(Path path, boolean isTemporary) implements AutoCloseable {

  /** Returns the given directory without creating it, or else a new one in {@code temporary}. */
  static ReportDirectory of(@Nullable Path given, Path temporary) throws IOException {
    return given == null
        ? new ReportDirectory(Files.createTempDirectory(temporary, "leasehold-chaos-report-"), true)
        : new ReportDirectory(given.toAbsolutePath(), false);
  }

  /** Deletes a temporary directory if the run wrote nothing. */
  @Override
  public void close() throws IOException {
    try {
      if (isTemporary) {
        Files.deleteIfExists(path);
      }
    } catch (DirectoryNotEmptyException used) {
      // The output refers to these files.
    }
  }
}
