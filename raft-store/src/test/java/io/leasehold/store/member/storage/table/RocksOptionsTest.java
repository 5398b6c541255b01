package io.leasehold.store.member.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

final class RocksOptionsTest {

  /** With RocksDB 11's defaults, a member with RocksDB 10 could not read a snapshot. */
  @Test
  void filesUseNothingThatTheOldestSupportedVersionCannotRead(@TempDir Path directory)
      throws Exception {
    RocksDB.loadLibrary();
    try (RocksOptions options = new RocksOptions()) {
      RocksDB.open(options.options(), directory.toString()).close();
    }

    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "OPTIONS-*")) {
      assertThat(Files.readString(files.iterator().next()))
          .contains(
              " format_version=6",
              " uniform_cv_threshold=-1",
              " separate_key_value_in_data_block=false");
    }
  }
}
