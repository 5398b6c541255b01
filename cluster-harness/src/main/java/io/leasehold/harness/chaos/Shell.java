package io.leasehold.harness.chaos;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs short system commands. */
final class Shell {

  private static final long LIMIT_SECONDS = 20;

  private Shell() {}

  /** Runs a command to completion. On failure, throws with the first line of its output. */
  static void run(String... command) throws IOException {
    run(List.of(command));
  }

  static void run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException(String.join(" ", command) + ": timed out");
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IOException(String.join(" ", command) + ": interrupted", e);
    }
    if (process.exitValue() != 0) {
      String firstLine = output.strip().lines().findFirst().orElse("exit " + process.exitValue());
      throw new IOException(String.join(" ", command) + ": " + firstLine);
    }
  }

  /** Runs a command and ignores its failure, for cleanup. */
  static void attempt(String... command) {
    try {
      run(List.of(command));
    } catch (IOException _) {
      // Nothing was there to clean up.
    }
  }
}
