package io.leasehold.store.member.patches.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InstallLeftoversTest {

  private static final FileTime LONG_AGO = FileTime.fromMillis(0);

  @TempDir Path group;

  @Test
  void longDownloadIsKeptWhileItsFilesAreWritten() throws IOException {
    Path active = download("snapshot-a");
    Path abandoned = Files.setLastModifiedTime(download("snapshot-b"), LONG_AGO);

    InstallLeftovers.deleteStale(group.resolve("sm"));

    assertThat(active).exists();
    assertThat(abandoned).doesNotExist();
  }

  /** Returns the file that is being written, in directories that were created long ago. */
  private Path download(String name) throws IOException {
    Path transfer = group.resolve("tmp").resolve(name);
    Path snapshot = Files.createDirectories(transfer.resolve("snapshot.1_9"));
    Path file = Files.createFile(snapshot.resolve("000001.sst"));
    Files.setLastModifiedTime(snapshot, LONG_AGO);
    Files.setLastModifiedTime(transfer, LONG_AGO);
    return file;
  }
}
