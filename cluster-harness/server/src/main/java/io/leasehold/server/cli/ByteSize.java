package io.leasehold.server.cli;

import java.util.Locale;

/** Formats sizes for operators. */
final class ByteSize {
  private ByteSize() {}

  static String of(long bytes) {
    if (bytes < 1 << 10) {
      return bytes + " B";
    }
    return bytes < 1 << 20
        ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
        : String.format(Locale.ROOT, "%.1f MiB", bytes / 1024.0 / 1024.0);
  }
}
