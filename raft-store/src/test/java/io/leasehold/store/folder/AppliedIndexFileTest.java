package io.leasehold.store.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the next start reads of how far the log has been. */
final class AppliedIndexFileTest {

  @TempDir Path root;

  @Test
  void aMemberThatAppliesItsLogAgainTakesNothingBack() throws IOException {
    note(12);
    note(7);

    assertThat(noted()).isEqualTo(12);
  }

  @Test
  void aNoteThatIsMissingOrDamagedSaysNothing() throws IOException {
    assertThat(noted()).isZero();
    note(12);
    Path file = root.resolve(AppliedIndexFile.FILE);
    byte[] flipped = Files.readAllBytes(file);
    flipped[3] ^= 1;

    for (byte[] damaged : new byte[][] {flipped, new byte[16], new byte[0]}) {
      Files.write(file, damaged);
      assertThat(noted()).isZero();
    }
  }

  private void note(long index) throws IOException {
    try (AppliedIndexFile note = AppliedIndexFile.open(root, "n1")) {
      note.advanceTo(index);
      await().until(() -> note.index() >= index);
    }
  }

  private long noted() throws IOException {
    try (AppliedIndexFile note = AppliedIndexFile.open(root, "n1")) {
      return note.index();
    }
  }
}
