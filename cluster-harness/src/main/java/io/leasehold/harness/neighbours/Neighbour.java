package io.leasehold.harness.neighbours;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Program;
import io.leasehold.server.wire.Wire;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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

  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final ChildProcess process;

  /** Starts the process at a lower priority, since a real neighbour has processors of its own. */
  Neighbour(Secrets secrets, long seed) {
    process =
        Program.java(NeighbourMain.class, secrets.directory(), secrets.tls(), seed)
            .options(JVM_OPTIONS)
            // Only handshakes repay the optimizing compiler.
            .options(secrets.tls() ? List.of() : "-XX:TieredStopAtLevel=1")
            .under(Files.isExecutable(NICE) ? List.of(NICE.toString(), "-n", "3") : List.of())
            .errorsTo(secrets.directory().resolve("neighbour.err"))
            .start("the faulty application", LIMIT);
  }

  void awaitReady() {
    process.receive("ready", LIMIT);
  }

  /** Runs a round, and returns the counts of its loads. */
  List<LoadConnections.Counts> run(NeighbourMain.Order order, Duration time) {
    process.send(Wire.text(order));
    Patience.rest(time);
    return Wire.read(process.ask(""), NeighbourMain.Report.class).loads();
  }

  @Override
  public void close() {
    process.kill();
  }
}
