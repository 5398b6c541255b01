package io.leasehold.harness.chaos;

import io.leasehold.harness.process.Program;
import java.io.IOException;

/** Runs short system commands. */
final class Shell {

  private Shell() {}

  /** Runs a command to completion. On failure, throws with the first line of its output. */
  static void run(Object... words) throws IOException {
    Program program = Program.of(words);
    Program.Result result = program.run();
    if (result.exitCode() != 0) {
      throw new IOException(
          program
              + ": "
              + result.output().strip().lines().findFirst().orElse("exit " + result.exitCode()));
    }
  }

  /** Runs a command and ignores its failure, for cleanup. */
  static void attempt(Object... words) {
    try {
      run(words);
    } catch (IOException e) {
      // Nothing was there to clean up.
    }
  }
}
