package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReportDirectoryTest {

  @TempDir Path temporary;

  @Test
  void emptyTemporaryDirectoryIsDeleted() throws IOException {
    try (ReportDirectory directory = ReportDirectory.of(null, temporary)) {
      assertThat(directory.path()).isDirectory().hasParentRaw(temporary);
    }

    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void reportIsKept() throws IOException {
    Path report;
    try (ReportDirectory directory = ReportDirectory.of(null, temporary)) {
      report = Files.createFile(directory.path().resolve("report.html"));
    }

    assertThat(report).exists();
  }

  @Test
  void givenDirectoryIsKeptEvenIfEmpty() throws IOException {
    ReportDirectory.of(temporary, temporary).close();

    assertThat(temporary).isDirectory();
  }
}
