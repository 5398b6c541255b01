package io.leasehold.bench.faults;

import io.leasehold.harness.chaos.DelayLine;
import io.leasehold.harness.chaos.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Nodes whose packets to each other pass a {@link DelayLine}. It starts without a delay. */
record Regions(Namespaces namespaces, DelayLine line) implements Hosts {

  /** {@code congestionControl} names the algorithm that the nodes' TCP connections use. */
  static Regions create(Path directory, long seed, String congestionControl) throws IOException {
    DelayLine line = DelayLine.compile(Files.createDirectories(directory), seed);
    Regions regions = new Regions(Hosts.namespaces(directory), line);
    try {
      line.startIn(regions.namespaces.name(Namespaces.HUB), Namespaces.HUB);
      for (String node : Cluster.IDS) {
        DelayLine.route(
            regions.namespaces.name(node),
            "10.77.0.0/16",
            Namespaces.HUB_ADDRESS,
            "congctl",
            congestionControl);
      }
      return regions;
    } catch (IOException e) {
      regions.close();
      throw e;
    }
  }

  /** Sets the conditions between all nodes. */
  void connect(DelayLine.Link link) throws IOException {
    for (String one : Cluster.IDS) {
      for (String other : Cluster.others(one)) {
        line.set(host(one), host(other), link);
      }
    }
  }

  @Override
  public String host(String node) {
    return namespaces.address(node);
  }

  @Override
  public List<String> prefix(String node) {
    return namespaces.prefix(node);
  }

  @Override
  public String device() {
    return "eth0";
  }

  @Override
  public void close() {
    line.close();
    namespaces.close();
  }
}
