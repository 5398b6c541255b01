package io.leasehold.store.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MissingFilesWarningTest {

  private MissingFilesWarning.Search search = List::of;
  private boolean isOnlyVoter;
  private final MissingFilesWarning files =
      new MissingFilesWarning("n1", Path.of("data"), () -> search.missing(), () -> isOnlyVoter);

  private String afterMissing(String... names) {
    search = () -> Stream.of(names).map(Path::of).toList();
    files.check();
    return files.warning().orElse("");
  }

  @Test
  void warnsFromAFilesSecondAbsenceUntilNoneIsMissing() {
    assertThat(afterMissing("a")).isEmpty();
    assertThat(afterMissing("b")).isEmpty();
    assertThat(afterMissing("b", "c")).contains("data (b)");
    assertThat(afterMissing("d")).isNotEmpty();
    assertThat(afterMissing()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "false, and stop no other member yet",
    "true, because the only voter may hold the only copy"
  })
  void namesTheFilesForbidsARestartAndCitesTheManual(boolean onlyVoter, String clause) {
    isOnlyVoter = onlyVoter;
    afterMissing("a", "b");

    assertThat(afterMissing("a", "b"))
        .isEqualTo(
            "files that this member needs for a restart are missing from data (a, b): do not restart it, %s; follow the manual (docs/operations.md, Deleted files)",
            clause);
  }

  @Test
  void failedListingDoesNotEndTheWarning() {
    afterMissing("a");
    afterMissing("a");
    search =
        () -> {
          throw new IOException("Too many open files");
        };

    files.check();

    assertThat(files.warning()).isPresent();
  }
}
