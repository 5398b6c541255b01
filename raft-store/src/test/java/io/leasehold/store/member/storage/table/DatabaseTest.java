package io.leasehold.store.member.storage.table;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DatabaseTest {

  @TempDir Path folder;

  @Test
  void compactionWaitsUntilTheStartIsOver() throws IOException {
    int files = RocksOptions.FILES_PER_COMPACTION_AT_START - 1;
    restartWithAWrite(files);

    try (Database database = Database.open(folder)) {
      assertThat(files()).isEqualTo(files);

      for (int i = 0; i < Database.FLUSHES_AT_START; i++) {
        database.flushSoon();
      }
      awaitUntil(() -> files() == 1);
    }
  }

  @Test
  void filesAccumulatedOverFrequentRestartsAreStillCompacted() {
    restartWithAWrite(RocksOptions.FILES_PER_COMPACTION_AT_START);

    try (Database database = Database.open(folder)) {
      awaitUntil(() -> files() == 1);
      assertThat(database.get(database.latest(), KeyLayout.STATE)).isNotNull();
    }
  }

  private void restartWithAWrite(int times) {
    for (int i = 0; i < times; i++) {
      try (Database database = Database.open(folder)) {
        database.write(batch -> {
          // Two keys make the files overlap; otherwise RocksDB moves them without merging.
          batch.put(KeyLayout.APPLIED, new byte[1]);
          batch.put(KeyLayout.STATE, new byte[1]);
        });
      }
    }
  }

  private long files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".sst")).count();
    }
  }
}
