package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.http.HttpNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
final class BackupModeTest {

  @Test
  void onlyItsOwnerCanReadABackupThatWasSavedOverHttp(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("leases.zip");
    try (HttpNodes nodes = new HttpNodes()) {
      Run run = Run.of("snapshot", "save", file.toString(), "--http=" + nodes.address("n1"));

      assertThat(run.code()).as(run.err()).isZero();
    }

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }
}
