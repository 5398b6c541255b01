package io.leasehold.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Runs external programs. */
final class Programs {

  private Programs() {}

  /** Runs a command to completion. Arguments are separated by spaces; there is no shell. */
  static void run(Path directory, String command) {
    try {
      Process process =
          new ProcessBuilder(command.split(" "))
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException("'" + command + "' failed: " + output.strip());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run '" + command + "'; install the program", e);
    }
  }
}
