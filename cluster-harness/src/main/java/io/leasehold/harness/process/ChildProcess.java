package io.leasehold.harness.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A started {@link Program}, and the lines of its stdout. Its stdin stays open, so that it can
 * notice the exit of this process. Thread-safe, but only one thread at a time may take lines.
 */
public final class ChildProcess implements AutoCloseable {

  /** Starts each response to {@link #ask}, and distinguishes it from the JVM's own output. */
  public static final String RESPONSE = "= ";

  private final String name;
  private final Process process;
  private final ProcessControl control;
  private final Duration limit;
  private final @Nullable File errors;
  private final PrintWriter input;

  /** An empty element marks the end of the output, and stays in the queue. */
  private final BlockingQueue<Optional<String>> output = new LinkedBlockingQueue<>();

  private @Nullable Runnable resumption;

  ChildProcess(String name, ProcessBuilder builder, ProcessControl control, Duration limit)
      throws IOException {
    this.name = name;
    this.process = builder.start();
    this.control = control;
    this.limit = limit;
    this.errors = builder.redirectError().file();
    this.input = new PrintWriter(process.outputWriter(UTF_8), true);
    Thread.ofPlatform().daemon().name(name + "-stdout").start(this::readOutput);
  }

  private void readOutput() {
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      lines.lines().map(Optional::of).forEach(output::add);
    } catch (IOException | UncheckedIOException closed) {
      // No more lines can follow.
    }
    output.add(Optional.empty());
  }

  public String name() {
    return name;
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the exit code, once there is one. */
  public CompletableFuture<Integer> onExit() {
    return process.onExit().thenApply(Process::exitValue);
  }

  /** Returns the process and then its descendants, or nothing after its exit. */
  public List<ProcessHandle> tree() {
    return isAlive()
        ? Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList()
        : List.of();
  }

  /** Writes a line to stdin, and returns false if that is closed. */
  public boolean send(String line) {
    input.println(line);
    return !input.checkError();
  }

  /**
   * Takes the next line that starts with a prefix, and returns the rest of it. Other lines are
   * copied to stderr.
   *
   * @throws IllegalStateException if the output ends or the wait times out
   */
  public String receive(String prefix, Duration timeout) {
    while (true) {
      String line =
          take(timeout)
              .orElseThrow(() -> new IllegalStateException(name + " exited" + seeErrors()));
      if (line.startsWith(prefix)) {
        return line.substring(prefix.length());
      }
      System.err.println(name + ": " + line);
    }
  }

  /** Sends a command and returns the response. Without one, kills the process and throws. */
  public String ask(String command) {
    send(command);
    try {
      return receive(RESPONSE, limit);
    } catch (IllegalStateException e) {
      kill();
      throw new IllegalStateException(e.getMessage() + ", during: " + command, e);
    }
  }

  /** Repeats a command until it gets the expected response. */
  public void askUntil(String command, String expected, Duration timeout) {
    Patience.await(
        "%s: %s = %s".formatted(name, command, expected),
        timeout,
        () -> ask(command).equals(expected));
  }

  /** Takes the lines as they arrive, until the output ends. */
  public Stream<String> lines() {
    return Stream.generate(() -> take(limit)).takeWhile(Optional::isPresent).map(Optional::get);
  }

  /** Returns the lines that have arrived and were not taken. */
  public List<String> pendingLines() {
    return output.stream().flatMap(Optional::stream).toList();
  }

  private Optional<String> take(Duration timeout) {
    try {
      Optional<String> line = output.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (line == null) {
        throw new IllegalStateException(
            name + " did not respond within " + timeout.toSeconds() + " s" + seeErrors());
      }
      if (line.isEmpty()) {
        output.add(line);
      }
      return line;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + name, e);
    }
  }

  private String seeErrors() {
    return errors == null ? "" : " (see " + errors + ")";
  }

  /** Returns the content of the file that receives stderr. */
  public String errorText() {
    try {
      return errors == null ? "" : Files.readString(errors.toPath()).strip();
    } catch (IOException e) {
      return "(cannot read " + errors + ")";
    }
  }

  /** Pauses the process with SIGSTOP until {@link #resume()} is called. */
  public synchronized void pause() {
    if (resumption == null) {
      resumption = control.pause(process);
    }
  }

  /** Resumes the process after {@link #pause()}. */
  public synchronized void resume() {
    if (resumption != null) {
      resumption.run();
      resumption = null;
    }
  }

  public synchronized boolean isPaused() {
    return resumption != null && isAlive();
  }

  /**
   * Requests a graceful shutdown with SIGTERM. A paused process cannot handle it, and is killed.
   */
  public void terminate() {
    if (isPaused()) {
      kill();
    } else {
      control.terminate(process);
    }
  }

  /** Calls {@link #terminate}, waits for the exit, and returns the exit code. */
  public int stop() {
    terminate();
    return awaitExit();
  }

  /** Closes stdin, without waiting for the exit. */
  public void closeInput() {
    input.close();
  }

  /** Closes stdin, and waits for the process to exit with code 0. */
  public void shutDown() {
    closeInput();
    if (awaitExit() != 0) {
      throw new IllegalStateException(name + " exited with code " + process.exitValue());
    }
  }

  /** Waits for the exit, and returns false on timeout. */
  public boolean exitsWithin(Duration timeout) {
    return !process
        .onExit()
        .completeOnTimeout(process, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join()
        .isAlive();
  }

  /** Waits for the exit, and returns the exit code. */
  public int awaitExit() {
    if (!exitsWithin(limit)) {
      throw new IllegalStateException(name + " did not exit within " + limit.toSeconds() + " s");
    }
    return process.exitValue();
  }

  /** Sends SIGKILL to the process and its descendants, and waits for its exit. Idempotent. */
  public void kill() {
    tree().forEach(ProcessHandle::destroyForcibly);
    awaitExit();
  }

  @Override
  public void close() {
    kill();
  }
}
