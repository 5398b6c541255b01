package io.leasehold.harness.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds and controls {@code delay-line.c}, which delays and drops packets between network
 * namespaces without netem. Needs a C compiler and {@code /dev/net/tun}. Not thread-safe.
 */
public final class DelayLine implements AutoCloseable {

  /** The network device that returns its packets after their delay. */
  private static final String DEVICE = "delay0";

  private static final String SOURCE = "delay-line.c";

  // The layout of the program's struct control.
  private static final int SEED = 0;
  private static final int COUNT = 8;
  private static final int FIRST_ROUTE = 16;
  private static final int ROUTE_BYTES = 32;
  private static final int MAX_ROUTES = 1_024;

  /**
   * The conditions between two addresses. Packets in one direction are never reordered.
   *
   * @param roundTrip the mean round trip; each direction takes half
   * @param jitter the most by which a round trip deviates from the mean; each direction adds a
   *     uniformly distributed half
   * @param loss the probability that a packet is dropped, in each direction
   */
  public record Link(Duration roundTrip, Duration jitter, double loss) {}

  private final Path program;
  private final Path control;

  /** The source and destination of each route after the default one. */
  private final List<List<String>> routes = new ArrayList<>();

  private @Nullable Process process;

  private DelayLine(Path folder) {
    this.program = folder.resolve("delay-line").toAbsolutePath();
    this.control = folder.resolve("delays").toAbsolutePath();
  }

  /**
   * Compiles the program into a directory. No delay is set yet.
   *
   * @param seed determines each link's sequence of jitter and losses
   */
  public static DelayLine compile(Path folder, long seed) throws IOException {
    DelayLine line = new DelayLine(folder);
    Path code = folder.resolve(SOURCE);
    try (InputStream source = requireNonNull(DelayLine.class.getResourceAsStream(SOURCE))) {
      Files.write(code, source.readAllBytes());
    }
    Shell.run("cc", "-O2", "-o", line.program.toString(), code.toString());
    Files.write(line.control, new byte[FIRST_ROUTE + MAX_ROUTES * ROUTE_BYTES]);
    line.write(SEED, buffer(Long.BYTES).putLong(seed));
    line.write(COUNT, buffer(Long.BYTES).putLong(1));
    return line;
  }

  /**
   * Makes a namespace a router that sends each packet it forwards from the bridge through the delay
   * line, with an MTU of 1500. The program ends with {@link #close} or with this process.
   */
  public void startIn(String hub, String bridge) throws IOException {
    Process started =
        new ProcessBuilder("ip", "netns", "exec", hub, program.toString(), control.toString())
            .redirectErrorStream(true)
            .start();
    process = started;
    String first = started.inputReader(UTF_8).readLine();
    if (!"ready".equals(first)) {
      throw new IOException("the delay line did not start: " + first);
    }
    // A redirect would tell the nodes to bypass the router.
    for (String device : List.of("all", bridge, DEVICE)) {
      for (String setting : List.of("send_redirects", "rp_filter")) {
        configure(hub, "conf/" + device + "/" + setting, 0);
      }
    }
    configure(hub, "ip_forward", 1);
    Shell.run("ip", "-n", hub, "link", "set", DEVICE, "up", "mtu", "1500", "txqueuelen", "10000");
    Shell.run("ip", "-n", hub, "route", "add", "default", "dev", DEVICE, "table", "1");
    Shell.run("ip", "-n", hub, "rule", "add", "iif", bridge, "lookup", "1");
  }

  private static void configure(String namespace, String setting, int value) throws IOException {
    String write = "echo " + value + " > /proc/sys/net/ipv4/" + setting;
    Shell.run("ip", "netns", "exec", namespace, "sh", "-c", write);
  }

  /**
   * Makes a node's namespace reach its subnet through the router instead of directly. Packets to
   * and from the router's own address are not delayed.
   */
  public static void route(String namespace, String subnet, String router) throws IOException {
    Shell.run("ip", "-n", namespace, "route", "replace", router, "dev", "eth0");
    Shell.run("ip", "-n", namespace, "route", "replace", subnet, "via", router);
  }

  /** Sets the conditions between two IPv4 addresses, also for open connections. */
  public void set(String one, String other, Link link) throws IOException {
    setRoute(one, other, link);
    setRoute(other, one, link);
  }

  private void setRoute(String from, String to, Link link) throws IOException {
    List<String> ends = List.of(from, to);
    if (!routes.contains(ends)) {
      if (routes.size() + 1 == MAX_ROUTES) {
        throw new IOException(
            "the delay line is full, at " + routes.size() / 2 + " links; use fewer nodes");
      }
      routes.add(ends);
    }
    write(
        FIRST_ROUTE + (routes.indexOf(ends) + 1) * ROUTE_BYTES,
        buffer(ROUTE_BYTES)
            .put(InetAddress.getByName(from).getAddress())
            .put(InetAddress.getByName(to).getAddress())
            .putLong(link.roundTrip().toNanos() / 2)
            .putLong(link.jitter().toNanos() / 2)
            .putDouble(link.loss()));
    write(COUNT, buffer(Long.BYTES).putLong(routes.size() + 1));
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
  }

  /** Writes in place, because the program maps the file. */
  private void write(int offset, ByteBuffer bytes) throws IOException {
    try (FileChannel file = FileChannel.open(control, StandardOpenOption.WRITE)) {
      file.write(bytes.flip(), offset);
    }
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
