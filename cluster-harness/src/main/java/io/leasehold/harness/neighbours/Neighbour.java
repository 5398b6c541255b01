package io.leasehold.harness.neighbours;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Program;
import io.leasehold.server.wire.Wire;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Controls the process of {@link NeighbourMain}. Confined to one thread.
 *
 * <p>The process stands for another host: it has a lower CPU priority, and connects from 127.0.0.2
 * where that exists. It leaks up to 2,500 connections. With TLS on two cores, it completes only a
 * part of its handshakes.
 *
 * <p>It has its own identity, and an admin's for administrative requests, which leave the leader
 * and the members unchanged. Without TLS, all remote clients share one identity.
 */
final class Neighbour implements AutoCloseable {

  private static final Path NICE = Path.of("/usr/bin/nice");

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx512m",
          "-XX:+UseSerialGC",
          "-XX:+ExitOnOutOfMemoryError",
          "-Dio.netty.leakDetection.level=disabled",
          // One key share instead of two.
          "-Djdk.tls.namedGroups=x25519");

  private final Process process;
  private final BufferedReader reports;
  private final BufferedWriter orders;
  private final Path errors;

  /** Starts the process at a lower priority, since a real neighbour has processors of its own. */
  Neighbour(Secrets secrets, long seed) throws IOException {
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(NICE)) {
      command.addAll(List.of(NICE.toString(), "-n", "3"));
    }
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    if (!secrets.tls()) { // only handshakes repay the optimizing compiler
      options.add("-XX:TieredStopAtLevel=1");
    }
    command.addAll(Program.command(options, NeighbourMain.class));
    command.add(secrets.directory().toString());
    command.add(Boolean.toString(secrets.tls()));
    command.add(Long.toString(seed));
    this.errors = secrets.directory().resolve("neighbour.err");
    this.process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    this.reports = process.inputReader(UTF_8);
    this.orders = process.outputWriter(UTF_8);
  }

  void awaitReady() throws IOException {
    var _ = readLine();
  }

  /** Runs a round, and returns the counts of its loads. */
  List<LoadConnections.Counts> run(NeighbourMain.Order order, Duration time) throws IOException {
    orders.append(Wire.text(order)).append('\n').flush();
    Patience.rest(time);
    orders.append('\n').flush();
    return Wire.read(readLine(), NeighbourMain.Report.class).loads();
  }

  private String readLine() throws IOException {
    String line = reports.readLine();
    if (line == null) {
      throw new IOException("the faulty application has exited; see " + errors);
    }
    return line;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
