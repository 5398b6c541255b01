package io.leasehold.harness.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A shell process that kills the command's processes if this JVM dies, even by SIGKILL. It reads
 * their ids from a pipe, which the kernel closes when the JVM exits. Not thread-safe.
 */
final class Watchdog implements AutoCloseable {

  /** The second sweep finds a process that was in the middle of an exec during the first. */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM
      sweep() {
        for round in 1 2 3 4 5 6 7 8 9 10; do
          marked=$(grep -lsF "$1" /proc/[0-9]*/environ | cut -d/ -f3)
          [ -n "$marked" ] || return
          kill -9 $marked
        done
      }
      known=
      while read -r line; do known=$line; done
      [ -z "$known" ] || kill -9 $known
      sweep "$1"; sleep 1; sweep "$1"
      """;

  private final Consumer<String> warnings;
  private @Nullable Process shell;

  /**
   * @param marker text that only the environment of the command's processes contains
   */
  Watchdog(String marker, Consumer<String> warnings) {
    this.warnings = warnings;
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", SCRIPT, "leasehold-watchdog", marker)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    builder.environment().merge("PATH", "/usr/bin:/bin", (own, system) -> system + ":" + own);
    try {
      shell = builder.start();
    } catch (IOException e) {
      failed(e);
    }
  }

  /** Replaces the list of processes to kill. */
  void watch(Collection<ProcessHandle> processes) {
    if (shell == null) {
      return;
    }
    String line =
        processes.stream()
            .map(process -> Long.toString(process.pid()))
            .collect(Collectors.joining(" ", "", "\n"));
    try {
      shell.getOutputStream().write(line.getBytes(US_ASCII));
      shell.getOutputStream().flush();
    } catch (IOException e) {
      failed(e);
    }
  }

  private void failed(IOException e) {
    close();
    warnings.accept(
        "no watchdog (%s); the command will keep running if this process is killed"
            .formatted(e.getMessage()));
  }

  /** Ends the watchdog without triggering it. */
  @Override
  public void close() {
    if (shell != null) {
      shell.destroyForcibly();
      shell = null;
    }
  }
}
