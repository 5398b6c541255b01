package io.leasehold.harness.chaos;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the lines that are appended to a file after its creation. Not thread-safe. */
final class LogFollower {

  private static final int BYTES_MAX = 1 << 20;

  private final Path file;
  private long position;

  LogFollower(Path file) throws IOException {
    this.file = file;
    this.position = Files.size(file);
  }

  /** Returns the complete lines since the last call, up to 1 MiB. */
  List<String> newLines() throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(position);
      String text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.ISO_8859_1);
      int complete = text.lastIndexOf('\n') + 1;
      position += complete == 0 && text.length() == BYTES_MAX ? BYTES_MAX : complete;
      return text.substring(0, complete).lines().toList();
    }
  }
}
