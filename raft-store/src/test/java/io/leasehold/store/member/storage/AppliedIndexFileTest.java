package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The applied index that is saved for the next start. */
final class AppliedIndexFileTest {

  @TempDir Path root;

  @Test
  void logReplayDoesNotLowerTheSavedIndex() throws IOException {
    save(12);
    save(7);

    assertThat(savedIndex()).isEqualTo(12);
  }

  @Test
  void missingOrCorruptFileReadsAsZero() throws IOException {
    assertThat(savedIndex()).isZero();
    save(12);
    Path file = root.resolve(AppliedIndexFile.FILE);
    byte[] flipped = Files.readAllBytes(file);
    flipped[3] ^= 1;

    for (byte[] damaged : new byte[][] {flipped, new byte[16], new byte[0]}) {
      Files.write(file, damaged);
      assertThat(savedIndex()).isZero();
    }
  }

  private void save(long index) throws IOException {
    AppliedIndexFile indexFile = AppliedIndexFile.open(root);
    indexFile.advanceTo(index);
    await().until(() -> indexFile.index() >= index);
  }

  private long savedIndex() throws IOException {
    AppliedIndexFile indexFile = AppliedIndexFile.open(root);
    return indexFile.index();
  }
}
