package io.leasehold.harness.chaos;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Program;
import io.leasehold.internal.concurrent.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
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

  /** Exceeds any run, because a process prints only when it is asked. */
  private static final Duration SILENCE_LIMIT = Duration.ofDays(365);

  private final ChildProcess process;
  private final Map<String, CompletableFuture<String>> responses = new ConcurrentHashMap<>();

  private final LongSupplier clock;
  private final CompletableFuture<Long> ended;
  private volatile Optional<Hello> hello = Optional.empty();
  private volatile Optional<ThreadDump> dump = Optional.empty();

  private Worker(ChildProcess process, LongSupplier clock) {
    this.process = process;
    this.clock = clock;
    this.ended = process.onExit().thenApply(gone -> clock.getAsLong());
  }

  /**
   * Starts the process.
   *
   * @param log the file that receives its standard error
   * @param clock the harness' clock
   */
  static Worker start(Program program, Path log, LongSupplier clock) throws IOException {
    try {
      ChildProcess process =
          program.errorsTo(log).start(log.getFileName().toString(), SILENCE_LIMIT);
      Worker worker = new Worker(process, clock);
      Threads.daemon("answers-of-" + process.pid(), () -> process.lines().forEach(worker::read))
          .start();
      return worker;
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void read(String line) {
    if (!line.startsWith("@")) {
      dump.ifPresent(requested -> requested.add(line));
      return;
    }
    String[] parts = line.substring(1).split(" ", 2);
    String rest = parts.length > 1 ? parts[1] : "";
    if (parts[0].equals("hello")) {
      greet(rest.split(" "));
    } else {
      response(parts[0]).complete(rest);
    }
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
    return process.exitsWithin(limit);
  }

  /** Sends a command; has no effect if the process has exited. */
  void send(String word) throws IOException {
    if (!process.send(word)) {
      throwUnlessExited(new IOException("cannot send " + word + ": stdin is closed"));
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
    process.tree().forEach(ProcessHandle::destroyForcibly);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Waits for the process to exit and returns the exit time on the harness' clock. */
  long endedAt() {
    return ended.join();
  }
}
