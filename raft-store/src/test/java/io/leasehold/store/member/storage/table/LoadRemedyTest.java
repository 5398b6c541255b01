package io.leasehold.store.member.storage.table;

import static io.leasehold.internal.platform.OperatingSystem.LINUX;
import static io.leasehold.internal.platform.OperatingSystem.WINDOWS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.storage.table.LoadRemedy.Attempt;
import java.nio.file.AccessDeniedException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoadRemedyTest {

  private static final Attempt READ_ONLY = new Attempt("temp", new AccessDeniedException("temp"));
  private static final Attempt CYRILLIC = unlinked("C:\\Иван", "Can't find dependent libraries");
  private static final Attempt ASCII = unlinked("C:\\data", "Can't find dependent libraries");

  @Test
  void missingCppLibraryIsNamedEvenIfAnotherDirectoryFailedFirst() {
    Attempt musl = unlinked("/data", "Error loading shared library libstdc++.so.6: No such file");

    assertThat(LoadRemedy.of(LINUX, List.of(READ_ONLY, musl)))
        .contains("install libstdc++")
        .doesNotContain("noexec");
  }

  @Test
  void otherFailuresOnLinuxPointToTheMount() {
    Attempt noexec = unlinked("/tmp", "failed to map segment from shared object");

    assertThat(LoadRemedy.of(LINUX, List.of(noexec, READ_ONLY)))
        .contains("ROCKSDB_SHAREDLIB_DIR", "noexec");
  }

  @Test
  void failureFromAnAsciiPathOnWindowsNamesTheRuntime() {
    assertThat(LoadRemedy.of(WINDOWS, List.of(CYRILLIC, ASCII)))
        .contains("Visual C++ Redistributable")
        .doesNotContain("code page", "noexec");
  }

  @Test
  void failuresFromOtherPathsOnWindowsNameTheCharacters() {
    assertThat(LoadRemedy.of(WINDOWS, List.of(CYRILLIC, READ_ONLY)))
        .contains("code page", "ROCKSDB_SHAREDLIB_DIR", "ASCII")
        .doesNotContain("noexec");
  }

  @Test
  void failureToUnpackOnWindowsAsksOnlyForAWritableDirectory() {
    assertThat(LoadRemedy.of(WINDOWS, List.of(READ_ONLY)))
        .contains("writable directory")
        .doesNotContain("Visual C++", "noexec");
  }

  private static Attempt unlinked(String directory, String message) {
    return new Attempt(directory, new UnsatisfiedLinkError(message));
  }
}
