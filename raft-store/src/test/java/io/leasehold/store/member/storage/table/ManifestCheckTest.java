package io.leasehold.store.member.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class ManifestCheckTest {

  @TempDir Path dir;

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void flippedBitInARecordTypeIsReportedAsCorruption() throws IOException {
    Path manifest = manifestAfterFlushes(1);
    byte[] bytes = Files.readAllBytes(manifest);
    int secondRecord = 7 + bytes[4];
    bytes[secondRecord + 6] ^= 4;
    Files.write(manifest, bytes);

    assertThatExceptionOfType(TableException.class)
        .isThrownBy(() -> RocksLeaseTable.open(dir))
        .matches(TableException::isOfDamage);
    assertThatExceptionOfType(TableException.class)
        .isThrownBy(() -> RocksLeaseTable.verifyCopy(dir))
        .matches(TableException::isOfDamage);
  }

  @Test
  void manifestOfSeveralBlocksIsAccepted() throws IOException {
    assertThat(Files.size(manifestAfterFlushes(350))).isGreaterThan(32 << 10);

    assertThat(RocksLeaseTable.verifyCopy(dir).index()).isEqualTo(350);
  }

  private Path manifestAfterFlushes(int count) throws IOException {
    try (RocksLeaseTable table = RocksLeaseTable.open(dir)) {
      for (int index = 1; index <= count; index++) {
        table.write(List.of(), 1, index);
        table.flush();
      }
    }
    return dir.resolve(Files.readString(dir.resolve("CURRENT")).strip());
  }
}
