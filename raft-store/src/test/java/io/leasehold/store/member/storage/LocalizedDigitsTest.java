package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.store.member.patches.files.TermFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Names and contents on disk under a locale with its own digits. */
@Isolated
final class LocalizedDigitsTest {

  @TempDir Path root;

  @Test
  void snapshotNamesAndTheTermFileAreAscii() throws IOException {
    Locale original = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
    try {
      SnapshotFiles snapshots = open();
      Files.createDirectory(snapshots.begin());
      snapshots.publish(TermIndex.valueOf(2, 17));
      TermFile.open(root).write(new TermFile.Noted(42, true));
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, original);
    }

    assertThat(root.resolve("sm/snapshot.2_17")).isDirectory();
    assertThat(root.resolve(TermFile.FILE)).hasContent("lost=0000000000000000042;");
  }

  @Test
  void snapshotsWithLocalizedDigitsAreRenamedToAscii() throws IOException {
    assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "needs UTF-8 file names");
    for (String name : List.of("١_٣", "١_٥", "1_5", "٢_١٧")) {
      Files.createDirectories(root.resolve("sm/snapshot." + name));
    }

    SnapshotFiles snapshots = open();

    assertThat(snapshots.latest()).hasValue(TermIndex.valueOf(2, 17));
    assertThat(snapshots.retain(Long.MAX_VALUE)).hasValue(5);
    assertThat(root.resolve("sm").toFile().list()).containsOnly("snapshot.1_5", "snapshot.2_17");
  }

  private SnapshotFiles open() throws IOException {
    SnapshotFiles snapshots = new SnapshotFiles(root.resolve("snapshot.new"), () -> 0);
    snapshots.open(root.resolve("sm"));
    return snapshots;
  }
}
