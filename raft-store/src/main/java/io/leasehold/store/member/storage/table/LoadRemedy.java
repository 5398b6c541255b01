package io.leasehold.store.member.storage.table;

import io.leasehold.internal.platform.OperatingSystem;
import java.util.List;

/** Chooses the remedy when RocksDB's native library cannot be loaded. */
final class LoadRemedy {

  /** RocksDB's environment variable for the directory to unpack into. */
  static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

  private static final String CHECK_JAR =
      ", and check that the rocksdbjni jar is for this platform";

  private LoadRemedy() {}

  /** A failure to unpack the library into a directory, or to load it from there. */
  record Attempt(String directory, Throwable failure) {

    private boolean failedToLink() {
      return failure instanceof UnsatisfiedLinkError;
    }

    private boolean isAscii() {
      return directory.chars().allMatch(c -> c < 0x80);
    }
  }

  static String of(OperatingSystem system, List<Attempt> attempts) {
    List<Attempt> unpacked = attempts.stream().filter(Attempt::failedToLink).toList();
    if (system == OperatingSystem.WINDOWS) {
      return onWindows(unpacked);
    }
    // Only the linker's text names a missing library. It does not translate that name.
    if (unpacked.stream().anyMatch(each -> each.failure.toString().contains("libstdc++"))) {
      return "install libstdc++, which small images lack (on Alpine: apk add libstdc++)";
    }
    return "set %s to a writable directory that is not mounted noexec%s"
        .formatted(DIRECTORY_VARIABLE, CHECK_JAR);
  }

  /** Java has one message for a missing dependency and for a path that it cannot encode. */
  private static String onWindows(List<Attempt> unpacked) {
    String runtime = "install the Microsoft Visual C++ Redistributable for x64";
    if (unpacked.isEmpty()) {
      return "set %s to a writable directory%s".formatted(DIRECTORY_VARIABLE, CHECK_JAR);
    }
    if (unpacked.stream().anyMatch(Attempt::isAscii)) {
      return "it needs Microsoft's C++ runtime; " + runtime + CHECK_JAR;
    }
    return "Java cannot load a library whose path has characters outside the system's code page; set %s to a writable directory whose path is ASCII, and if that does not help, %s"
        .formatted(DIRECTORY_VARIABLE, runtime);
  }
}
