package io.leasehold.bench.compare;

import io.leasehold.harness.chaos.DelayLine;
import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Delays the loopback packets and the syncs of a process tree that runs under a {@link DelayLine}.
 */
final class LoopbackDelays {

  private static final String FOLDER = "leasehold.bench.delayedFolder";
  private static final String DEVICE = DelayLine.DEVICE;
  private static final double TARGET_MILLIS = 1;
  private static final int PINGS = 200;

  private final Path folder;
  private final DelayLine line;
  private long packetNanos = 500_000;
  private long syncNanos = 500_000;
  private boolean routed;

  /** Attaches to the delay line that started this process, and configures its namespace. */
  LoopbackDelays(Path folder) throws IOException {
    this.folder = folder;
    this.line = DelayLine.in(folder);
    // This fails outside the delay line's namespace, before any routing is changed.
    ip("link set " + DEVICE + " up mtu 65535 txqueuelen 10000");
    ip("link set lo up");
    for (String setting : List.of("route_localnet", "accept_local")) {
      Files.writeString(Path.of("/proc/sys/net/ipv4/conf", DEVICE, setting), "1");
    }
    ip("route add " + Site.HOST + " dev " + DEVICE + " src " + Site.HOST + " table 1");
    // Lowers the priority of local delivery, so that a rule for delayed packets can precede it.
    ip("rule add pref 2 lookup local");
    ip("rule del pref 0");
  }

  /** Compiles and tries the delay line, and prepares to run the current command again under it. */
  static ProcessBuilder relaunch(Path folder, CommandLine cli) throws IOException {
    CommandSpec root = cli.getCommandSpec().root();
    return Program.java(
            root.userObject().getClass(), root.commandLine().getParseResult().originalArgs())
        .options("-XX:TieredStopAtLevel=1", "-D" + FOLDER + "=" + folder)
        .under(DelayLine.compile(folder, 0).prefix())
        .builder()
        .inheritIO();
  }

  /** Returns the run's directory if this process was started by {@link #relaunch}. */
  static Optional<Path> inheritedFolder() {
    return Optional.ofNullable(System.getProperty(FOLDER)).map(Path::of);
  }

  /** Adds these times to each round trip and each sync. */
  void add(Duration roundTrip, Duration sync) throws IOException {
    packetNanos = roundTrip.toNanos() / 2;
    syncNanos = sync.toNanos();
    set(!roundTrip.isZero(), true);
  }

  /** Adjusts the delays so that a round trip and a sync take 1 ms, including their own cost. */
  void calibrate() throws IOException {
    for (int i = 0; i < 3; i++) {
      set(true, true);
      packetNanos =
          Math.max(0, packetNanos + Math.round((TARGET_MILLIS - roundTripMillis()) * 1e6 / 2));
      syncNanos = Math.max(0, syncNanos + Math.round((TARGET_MILLIS - syncMillis()) * 1e6));
    }
    set(false, false);
  }

  /** Switches the delays, also for open connections. Undelayed packets use plain loopback. */
  void set(boolean network, boolean sync) throws IOException {
    line.setDefaults(Duration.ofNanos(packetNanos), Duration.ofNanos(sync ? syncNanos : 0));
    if (network != routed) {
      ip("rule " + (network ? "add" : "del") + " pref 1 iif lo lookup 1");
      routed = network;
    }
  }

  double syncMillis() {
    return DiskProbe.appendMillis(folder);
  }

  /** The median time to send one byte over TCP and back. */
  double roundTripMillis() throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    try (ServerSocket server = new ServerSocket(0, 1, host);
        Socket near = new Socket(host, server.getLocalPort());
        Socket far = server.accept()) {
      double[] millis = new double[PINGS];
      for (int i = 0; i < PINGS; i++) {
        long start = System.nanoTime();
        near.getOutputStream().write(1);
        far.getOutputStream().write(far.getInputStream().read());
        near.getInputStream().skipNBytes(1);
        millis[i] = (System.nanoTime() - start) / 1e6;
      }
      return Estimate.of(millis).median();
    }
  }

  private static void ip(String arguments) throws IOException {
    Program.of("ip", List.of(arguments.split(" "))).output();
  }
}
