package io.leasehold.bench.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A JVM that serves {@link Commands}. Every wait has a timeout. Not thread-safe. */
public final class ChildProcess implements AutoCloseable {

  private final String name;
  private final Duration timeout;
  private final Process process;
  private final PrintWriter commands;

  /** An empty element marks the end of the output. */
  private final BlockingQueue<Optional<String>> responses = new LinkedBlockingQueue<>();

  /**
   * Starts the JVM. Its output, other than responses, goes to standard error.
   *
   * @param launcher from {@link ClassPaths#launcher}
   */
  public ChildProcess(String name, ProcessBuilder launcher, Duration timeout) throws IOException {
    this.name = name;
    this.timeout = timeout;
    process = launcher.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
    Thread reader = new Thread(this::readResponses, name);
    reader.setDaemon(true);
    reader.start();
  }

  private void readResponses() {
    try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.startsWith(Commands.RESPONSE)) {
          responses.add(Optional.of(line.substring(Commands.RESPONSE.length())));
        } else {
          System.err.println(name + ": " + line);
        }
      }
    } catch (IOException killed) {
      // Killing the process closes the stream.
    }
    responses.add(Optional.empty());
  }

  /**
   * Returns the response.
   *
   * @throws NoResponseException if the child does not respond in time; it is then killed
   */
  public String ask(String command) {
    commands.println(command);
    try {
      Optional<String> response = responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (response == null) {
        close();
        throw new NoResponseException(
            name + " did not respond within " + timeout.toSeconds() + " s to: " + command);
      }
      return response.orElseThrow(
          () -> new IllegalStateException(name + " exited during: " + command));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for " + name, e);
    }
  }

  /** A command took longer than the timeout. */
  public static final class NoResponseException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NoResponseException(String message) {
      super(message);
    }
  }

  public long pid() {
    return process.pid();
  }

  /** Closes the child's input, and waits for it to exit with code 0. */
  public void shutDown() {
    commands.close();
    if (process
        .onExit()
        .completeOnTimeout(process, timeout.toSeconds(), TimeUnit.SECONDS)
        .join()
        .isAlive()) {
      throw new IllegalStateException(name + " did not exit within " + timeout.toSeconds() + " s");
    }
    if (process.exitValue() != 0) {
      throw new IllegalStateException(name + " exited with code " + process.exitValue());
    }
  }

  /** Kills the child without waiting for its exit. */
  public void kill() {
    process.destroyForcibly();
  }

  /** Kills the child and waits for its exit. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
