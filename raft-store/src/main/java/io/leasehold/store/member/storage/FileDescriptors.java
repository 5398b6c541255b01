package io.leasehold.store.member.storage;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects descriptor exhaustion by opening files. Java has no exception type for it, the message is
 * translated, and the JDK's descriptor count itself needs a free descriptor.
 */
public final class FileDescriptors {

  /**
   * The minimum number of free descriptors. It exceeds the number that a failed operation typically
   * releases before its failure is diagnosed.
   */
  private static final int FREE_MIN = 32;

  static final String EXHAUSTED =
      "the process is out of file descriptors (fewer than "
          + FREE_MIN
          + " are free); raise its limit (ulimit -n, LimitNOFILE) or fix the leak, and start this node again";

  private static final Path NULL_DEVICE = Path.of("/dev/null");

  private FileDescriptors() {}

  /** Whether fewer than {@link #FREE_MIN} file descriptors are free. Always false on Windows. */
  public static boolean areExhausted() {
    return Files.isReadable(NULL_DEVICE) && !canOpen(FREE_MIN);
  }

  private static boolean canOpen(int count) {
    try (FileInputStream _ = new FileInputStream(NULL_DEVICE.toFile())) {
      return count == 1 || canOpen(count - 1);
    } catch (IOException _) {
      return false;
    }
  }
}
