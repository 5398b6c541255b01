package com.example.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A child JVM whose output goes to a file. */
public final class JavaProcess implements AutoCloseable {

  /** Long enough for several JVMs on a busy machine. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The class path of the calling test, as Maven resolved it. */
  public static final String CLASS_PATH = System.getProperty("java.class.path");

  private final Process process;
  private final Path log;

  private JavaProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /** Runs {@code java} with the given working and temporary directory. */
  public static JavaProcess start(Path directory, String... arguments) throws IOException {
    return start(directory, Map.of(), arguments);
  }

  /** Runs {@code java} with additional environment variables. */
  public static JavaProcess start(
      Path directory, Map<String, String> variables, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djava.io.tmpdir=" + directory));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(List.of(arguments));
    Path log = Files.createTempFile(directory, "java", ".log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().putAll(variables);
    return new JavaProcess(
        builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  /** Runs {@code java} until it exits by itself with the expected code, and returns its output. */
  public static String run(int exitCode, Path directory, String... arguments)
      throws IOException, InterruptedException {
    try (JavaProcess java = start(directory, arguments)) {
      if (java.awaitExit() != exitCode) {
        throw new AssertionError("Expected exit code " + exitCode + ": " + java);
      }
      return java.output();
    }
  }

  /** Returns standard output and standard error so far. */
  public String output() {
    try {
      return new String(Files.readAllBytes(log), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the output has all these texts. Fails as soon as the process exits. */
  public void awaitOutput(String... texts) {
    await()
        .atMost(TIMEOUT.multipliedBy(2))
        .failFast(() -> {
          assertThat(this).matches(JavaProcess::isAlive);
        })
        .untilAsserted(() -> assertThat(output()).contains(texts));
  }

  /** Returns whether the process is running. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Sends SIGTERM and waits for the exit. */
  public void terminate() throws InterruptedException {
    process.destroy();
    awaitExit();
  }

  /** Sends SIGKILL and waits for the exit. */
  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Sends a signal, such as STOP or CONT. */
  public void signal(String name) throws IOException, InterruptedException {
    if (new ProcessBuilder("kill", "-" + name, "" + process.pid()).start().waitFor() != 0) {
      throw new AssertionError("Cannot send SIG" + name + ": " + this);
    }
  }

  private int awaitExit() throws InterruptedException {
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("The JVM did not exit: " + this);
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    kill();
  }

  @Override
  public String toString() {
    return process + "\n" + output();
  }
}
