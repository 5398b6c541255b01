package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.http.HttpNodes;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotCommandTest {

  private static final String MEMBERS = "--members=n1=127.0.0.1:7101,n2=127.0.0.1:7102";

  @TempDir Path folder;

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final String http = "--http=" + nodes.address("n1");

  @Test
  void snapshotPrintsItsIndex() {
    Run run = Run.of("snapshot", http);

    assertThat(run.code()).isZero();
    assertThat(run.out()).isEqualTo("The newest snapshot of n1 is at index 41.\n");
  }

  @Test
  void backupIsSavedIntoANewFile() throws IOException {
    Path file = folder.resolve("leases.zip");

    Run saved = Run.of("snapshot", "save", file.toString(), http);

    assertThat(saved.err()).isEmpty();
    assertThat(saved.code()).isZero();
    assertThat(saved.out())
        .startsWith("Saved a backup of the node at ")
        .endsWith(file + "\nLeases: 3, index: 41\nA majority confirmed this backup.\n");
    assertThat(file).isNotEmptyFile();
    assertThat(folder.toFile().list()).containsExactly("leases.zip");
    Run nowhere = Run.of("snapshot", "save", folder.resolve("none/leases.zip").toString(), http);
    assertThat(nowhere.err()).contains("directory not found: " + folder.resolve("none"));
    Run again = Run.of("snapshot", "save", file.toString(), http);
    assertThat(again.code()).isEqualTo(1);
    assertThat(again.err())
        .isEqualTo("leasehold snapshot save: " + file + " already exists; choose another file\n");
  }

  @Test
  void unconfirmedBackupIsKeptButHasItsOwnExitCode() {
    Path file = folder.resolve("n2.zip");

    Run run = Run.of("snapshot", "save", file.toString(), "--http=" + nodes.address("n2"));

    assertThat(run.code()).isEqualTo(3);
    assertThat(file).isNotEmptyFile();
    assertThat(run.err()).contains(file + " is saved", "allow exit code 3").hasLineCount(1);
    assertThat(run.out()).contains("Leases: 3, index: 41", "no majority confirmed this backup");
  }

  @Test
  void backupResponseCarriesTheReportInHeaders() {
    HttpHeaders headers = nodes.send("n2", "GET", "/backup", "").headers();

    assertThat(headers.firstValue("Leasehold-Backup-Leases")).hasValue("3");
    assertThat(headers.firstValue("Leasehold-Backup-Index")).hasValue("41");
    assertThat(headers.firstValue("Leasehold-Backup-Majority-Confirmed")).hasValue("false");
  }

  @Test
  void failedBackupLeavesNoFile() {
    nodes.unable.add("n1");
    Path file = folder.resolve("leases.zip");

    Run run = Run.of("snapshot", "save", file.toString(), http);

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).contains("the disk is full");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void restoreOfAnInvalidFileFailsInOneLine() throws IOException {
    Path file = Files.writeString(folder.resolve("leases.zip"), "all that n1 holds");
    String dir = "--dir=" + folder.resolve("n1");

    Run run =
        Run.of("snapshot", "restore", file.toString(), "--id=n1", MEMBERS, dir, "--cluster=new");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err().strip())
        .startsWith("leasehold snapshot restore: " + file + " cannot be restored into")
        .doesNotContain("\n");
  }

  @Test
  void jsonFlagPrintsTheResultAsJson() {
    assertThat(Run.of("snapshot", http, "--json").out())
        .isEqualTo("{\"node\":\"n1\",\"index\":41}\n");
  }
}
