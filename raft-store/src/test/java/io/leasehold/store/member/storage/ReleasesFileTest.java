package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReleasesFileTest {

  private static final SessionId SESSION = new SessionId(1, 2);
  private static final List<Batch> BATCHES =
      List.of(
          Batch.of(
              SESSION, 8, List.of(new Command.Release("Büro/1", 7), new Command.Leave("b", 3))),
          Batch.of(SESSION, 9, List.of(new Command.CloseSession())));

  /** {@link #BATCHES} as release 5 writes them. */
  private static final byte[] FORMAT_1 =
      HexFormat.of()
          .parseHex(
              "000000010000002e0a1209010000000000000011020000000000000010081a0d2a0b0a0742c3"
                  + "bc726f2f3110071a0732050a016210030000001a0a1209010000000000000011020000000000"
                  + "000010091a0212007d693a0e");

  @TempDir private Path root;

  @Test
  void savedBatchesAreReadUntilNoneAreSaved() {
    ReleasesFile record = new ReleasesFile(root, "n1");

    record.save(BATCHES);
    assertThat(record.read()).isEqualTo(BATCHES);

    record.save(List.of());
    assertThat(root).isEmptyDirectory();
    assertThat(record.read()).isEmpty();
  }

  @Test
  void format1IsRead() throws IOException {
    assertThat(read(FORMAT_1)).isEqualTo(BATCHES);
  }

  @Test
  void everyTruncationAndChangedByteIsIgnoredWithAWarning() throws IOException {
    try (RecordedLog log = RecordedLog.of(ReleasesFile.class)) {
      for (int i = 0; i < FORMAT_1.length; i++) {
        byte[] changed = FORMAT_1.clone();
        changed[i] ^= 1;
        assertThat(read(changed)).isEmpty();
        assertThat(read(Arrays.copyOf(FORMAT_1, i))).isEmpty();
      }

      assertThat(log.warningsWith("damaged")).hasSize(2 * FORMAT_1.length);
    }
  }

  private List<Batch> read(byte[] content) throws IOException {
    Files.write(root.resolve("node.releases"), content);
    return new ReleasesFile(root, "n1").read();
  }
}
