package io.leasehold.harness.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Places the nodes in four regions in turn, beginning with one that the seed selects. All packets
 * between nodes pass a {@link DelayLine}, which delays them by the regions' distance, with jitter
 * and loss.
 *
 * <p>Round trips are 30 ms within a region, 80 to 90 ms among the first three, and 110 to 150 ms to
 * the fourth. A run first measures and prints those of every link.
 */
final class RegionTopology implements Topology {

  /** The round trips between the regions, in milliseconds. */
  private static final int[][] ROUND_TRIPS = {
    {30, 80, 85, 150}, {80, 30, 90, 130}, {85, 90, 30, 110}, {150, 130, 110, 30}
  };

  private static final Duration JITTER = Duration.ofMillis(10);

  /** In each direction. */
  private static final double LOSS = 0.005;

  private final Namespaces namespaces;
  private final DelayLine line;
  private final long seed;
  private final List<String> measured = new ArrayList<>();

  private RegionTopology(Namespaces namespaces, DelayLine line, long seed) {
    this.namespaces = namespaces;
    this.line = line;
    this.seed = seed;
  }

  /**
   * Starts the delay line and measures every link.
   *
   * @throws IOException if the host cannot run it, or a delay is not in effect
   */
  static Topology create(Namespaces namespaces, Path work, long seed) throws IOException {
    RegionTopology regions = new RegionTopology(namespaces, DelayLine.compile(work, seed), seed);
    try {
      regions.connect();
      regions.measure();
    } catch (IOException e) {
      regions.close();
      throw e;
    }
    return regions;
  }

  private void connect() throws IOException {
    line.startIn(namespaces.name(Namespaces.HUB), Namespaces.HUB);
    for (String node : namespaces.nodes()) {
      DelayLine.route(namespaces.name(node), Namespaces.SUBNET, Namespaces.HUB_ADDRESS);
      for (String other : before(node)) {
        line.set(host(node), host(other), new DelayLine.Link(roundTrip(node, other), JITTER, LOSS));
      }
    }
  }

  private List<String> before(String node) {
    return namespaces.nodes().subList(0, namespaces.nodes().indexOf(node));
  }

  private void measure() throws IOException {
    for (String node : namespaces.nodes()) {
      List<String> others = before(node);
      if (others.isEmpty()) {
        continue;
      }
      Program probe = ChaosPrograms.small(RoundTripMain.class, 16).under(prefix(node));
      others.forEach(other -> probe.arguments(host(other)));
      List<String> millis =
          probe
              .builder()
              .redirectError(Redirect.DISCARD)
              .start()
              .inputReader(UTF_8)
              .lines()
              .toList();
      if (millis.size() != others.size()) {
        throw new IOException(node + " cannot reach the other nodes through the delay line");
      }
      for (int i = 0; i < others.size(); i++) {
        verify(others.get(i), node, Long.parseLong(millis.get(i)));
      }
    }
  }

  private void verify(String one, String other, long millis) throws IOException {
    long least = roundTrip(one, other).minus(JITTER).toMillis();
    if (millis < least) {
      throw new IOException(
          "packets bypass the delay line: the round trip from %s to %s took %s ms, less than %s ms"
              .formatted(other, one, millis, least));
    }
    measured.add(one + "-" + other + " " + millis);
  }

  @Override
  public Namespaces namespaces() {
    return namespaces;
  }

  @Override
  public String means() {
    return "regions with %s ms of jitter and %s%% loss; measured round trips in ms: %s"
        .formatted(JITTER.toMillis(), LOSS * 100, String.join(", ", measured));
  }

  @Override
  public Duration roundTrip(String one, String other) {
    return Duration.ofMillis(ROUND_TRIPS[region(one)][region(other)]);
  }

  private int region(String node) {
    return Math.floorMod(namespaces.nodes().indexOf(node) + seed - 1, ROUND_TRIPS.length);
  }

  @Override
  public void close() {
    line.close();
  }
}
