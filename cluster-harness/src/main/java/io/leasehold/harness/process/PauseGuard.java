package io.leasehold.harness.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Pauses a process through a watchdog shell. A paused process cannot detect its parent's exit, so
 * the shell kills it when the pipe from the parent closes. Thread-safe.
 */
public final class PauseGuard {

  private static final String SCRIPT =
      """
      trap '' INT TERM HUP
      kill -STOP "$0" || exit 1
      echo stopped
      read -r word
      case $word in
        on) kill -CONT "$0" ;;
        off) ;;
        *) kill -KILL "$0" ;;
      esac
      """;

  private final Process shell;

  private PauseGuard(Process shell) {
    this.shell = shell;
  }

  /**
   * Pauses a process, and returns once SIGSTOP has been sent.
   *
   * @throws IllegalStateException if the process cannot be paused
   */
  public static PauseGuard stop(long pid) {
    try {
      Process shell =
          new ProcessBuilder("sh", "-c", SCRIPT, Long.toString(pid))
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      BufferedReader output = shell.inputReader(StandardCharsets.UTF_8);
      if (!"stopped".equals(output.readLine())) {
        throw new IllegalStateException("process " + pid + " cannot be stopped (SIGSTOP)");
      }
      return new PauseGuard(shell);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot stop process " + pid, e);
    }
  }

  /** Resumes the process, and returns once SIGCONT has been sent. */
  public void goOn() {
    send("on");
    try {
      if (shell.waitFor() != 0) {
        throw new IllegalStateException("cannot resume the paused process (SIGCONT)");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while resuming a process", e);
    }
  }

  /** Stops the watchdog after the paused process has exited. Idempotent. */
  void forget() {
    try {
      send("off");
    } catch (UncheckedIOException gone) {
      // The watchdog has already exited.
    }
  }

  private void send(String command) {
    try {
      shell.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
      shell.getOutputStream().flush();
    } catch (IOException e) {
      throw new UncheckedIOException("the watchdog of a paused process has exited", e);
    }
  }
}
