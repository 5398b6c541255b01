package io.leasehold.harness.chaos;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** A child process: sends it commands and signals, and observes its exit. Thread-safe. */
final class Worker {

  private static final Duration EXIT_LIMIT = Duration.ofSeconds(2);

  private final Process process;
  private final Writer requests;
  private final Map<String, CompletableFuture<String>> responses = new ConcurrentHashMap<>();

  private final LongSupplier clock;
  private final CompletableFuture<Long> ended;
  private volatile Optional<Hello> hello = Optional.empty();
  private volatile Optional<ThreadDump> dump = Optional.empty();

  private Worker(Process process, LongSupplier clock) {
    this.process = process;
    this.clock = clock;
    this.ended = process.onExit().thenApply(_ -> clock.getAsLong());
    this.requests = process.outputWriter(StandardCharsets.UTF_8);
  }

  /**
   * Starts the process.
   *
   * @param log the file that receives its standard error
   * @param clock the harness' clock
   */
  static Worker start(List<String> command, Path log, LongSupplier clock) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    Worker worker = new Worker(process, clock);
    Thread reader = new Thread(worker::read, "answers-of-" + process.pid());
    reader.setDaemon(true);
    reader.start();
    return worker;
  }

  private void read() {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("@")) {
          int blank = line.indexOf(' ');
          String word = blank < 0 ? line.substring(1) : line.substring(1, blank);
          String rest = blank < 0 ? "" : line.substring(blank + 1);
          if (word.equals("hello")) {
            greet(rest.split(" "));
          } else {
            response(word).complete(rest);
          }
        } else {
          addToDump(line);
        }
      }
    } catch (IOException _) {
      // The process has exited; pending requests get no response.
    }
  }

  private void addToDump(String line) {
    dump.ifPresent(requested -> requested.add(line));
  }

  private void greet(String[] words) {
    hello = Optional.of(new Hello(Long.parseLong(words[1]), clock.getAsLong()));
    response("hello").complete(words[0]);
  }

  /**
   * The process' first message, sent before it records any event.
   *
   * @param nodeNanos a reading of the process' clock
   * @param receivedAt the harness' time when the message arrived
   */
  record Hello(long nodeNanos, long receivedAt) {}

  /** Returns the process' first message; empty until it arrives. */
  Optional<Hello> hello() {
    return hello;
  }

  private CompletableFuture<String> response(String word) {
    return responses.computeIfAbsent(word, _ -> new CompletableFuture<>());
  }

  /** Waits for a notification: {@code hello}, {@code ready} or {@code closed}. */
  String await(String word, Duration limit) throws IOException {
    return get(response(word), word, limit);
  }

  /** Sends a request and waits for the response. Only one request of each kind may be pending. */
  String ask(String word, Duration limit) throws IOException {
    return ask(word, "", limit);
  }

  /** Like {@link #ask(String, Duration)}, for a request with an argument. */
  String ask(String word, String argument, Duration limit) throws IOException {
    CompletableFuture<String> response = new CompletableFuture<>();
    responses.put(word, response);
    send((word + " " + argument).strip());
    var _ = ended.thenRun(() -> response.completeExceptionally(new IOException("exited")));
    return get(response, word, limit);
  }

  /** Whether the given notification or response has arrived. */
  boolean hasSent(String word) {
    return response(word).isDone();
  }

  /** Waits for the process to exit; returns false on timeout. */
  boolean endsWithin(Duration limit) {
    try {
      return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Sends a command; has no effect if the process has exited. */
  void send(String word) throws IOException {
    synchronized (requests) {
      try {
        requests.write(word + "\n");
        requests.flush();
      } catch (IOException e) {
        throwUnlessExited(e);
      }
    }
  }

  /**
   * Rethrows the failure unless the process has exited, as it may at any moment under a disk or
   * heap fault.
   */
  private void throwUnlessExited(IOException failure) throws IOException {
    if (!endsWithin(EXIT_LIMIT)) {
      throw failure;
    }
  }

  private static String get(CompletableFuture<String> response, String word, Duration limit)
      throws IOException {
    try {
      return response.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + word, e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("no response to " + word + " within " + limit.toMillis() + " ms", e);
    }
  }

  /** Sends a signal to the node's JVM, not to wrappers such as {@code unshare}. */
  void signal(String name) throws IOException {
    try {
      Shell.run("kill", "-" + name, await("hello", Duration.ofSeconds(10)));
    } catch (IOException e) {
      throwUnlessExited(e);
    }
  }

  /**
   * Returns the JVM's thread dump. It uses SIGQUIT, which needs neither free heap nor a thread of
   * the program.
   */
  String threadDump(Duration limit) throws IOException {
    if (!hasSent("hello")) {
      throw new IOException("the JVM has not reported its PID");
    }
    ThreadDump requested = new ThreadDump();
    dump = Optional.of(requested);
    try {
      signal("QUIT");
      String text = requested.await(limit);
      if (text.isEmpty()) {
        throw new IOException("no response to SIGQUIT within " + limit.toMillis() + " ms");
      }
      return text;
    } finally {
      dump = Optional.empty();
    }
  }

  /** Pauses the process, or kills it if it has not yet reported its PID. */
  void freeze() throws IOException {
    if (hasSent("hello")) {
      signal("STOP");
    } else {
      kill();
    }
  }

  /** Kills the node's JVM and its wrappers, even during startup. */
  void kill() {
    if (hasSent("hello")) {
      Shell.attempt("kill", "-KILL", response("hello").getNow(""));
    }
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Waits for the process to exit and returns the exit time on the harness' clock. */
  long endedAt() {
    return ended.join();
  }
}
