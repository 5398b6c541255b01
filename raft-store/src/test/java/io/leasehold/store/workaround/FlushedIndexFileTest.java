package io.leasehold.store.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.disk.IndexRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recorded index never exceeds the log on disk, wherever a crash falls. */
final class FlushedIndexFileTest {

  @TempDir Path root;

  @Test
  void indexRisesOnlyAfterTheSync() throws Exception {
    try (FlushedIndexFile file = new FlushedIndexFile(root)) {
      Future<Void> sync = file.flush(9);
      assertThat(recorded()).isZero();
      sync.get();
      assertThat(recorded()).isEqualTo(9);
    }
  }

  @Test
  void indexFallsBeforeATruncationAndIgnoresSyncsQueuedAheadOfIt() throws Exception {
    try (FlushedIndexFile file = new FlushedIndexFile(root)) {
      file.flush(9).get();
      Future<Void> truncation = file.truncate(5);
      file.flush(12).get();
      assertThat(recorded()).isEqualTo(4);

      truncation.get();
      file.flush(6).get();
      assertThat(recorded()).isEqualTo(6);
    }
  }

  private long recorded() throws IOException {
    return IndexRecord.read(root.resolve(FlushedIndexFile.FILE));
  }
}
