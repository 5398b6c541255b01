package io.leasehold.store.member.patches.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.patches.files.TermFile.Noted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TermFileTest {

  @TempDir Path root;

  @Test
  void recordedTermPersistsUntilItIsCleared() throws IOException {
    assertThat(TermFile.open(root).read()).isEqualTo(Noted.NOTHING);

    TermFile.open(root).write(new Noted(42, true));
    assertThat(TermFile.open(root).read()).isEqualTo(new Noted(42, true));

    TermFile.open(root).write(Noted.NOTHING);
    assertThat(TermFile.open(root).read()).isEqualTo(Noted.NOTHING);
  }

  /** A file that grows could not be written on a full disk. */
  @Test
  void fileSizeIsConstant() throws IOException {
    TermFile file = TermFile.open(root);
    long size = Files.size(root.resolve(TermFile.FILE));

    file.write(new Noted(999_999_999_999_999_999L, false));

    assertThat(file.read()).isEqualTo(new Noted(999_999_999_999_999_999L, false));
    assertThat(Files.size(root.resolve(TermFile.FILE))).isEqualTo(size);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "late=", "late=0000000000000000042", "lost=9999999999999999999;", "nonsense"})
  void tornOrInvalidFileReadsAsNoTerm(String written) throws IOException {
    Files.writeString(root.resolve(TermFile.FILE), written);

    assertThat(TermFile.open(root).read()).isEqualTo(Noted.NOTHING);
  }
}
