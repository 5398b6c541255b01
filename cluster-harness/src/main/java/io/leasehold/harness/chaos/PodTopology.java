package io.leasehold.harness.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Members are listed by name, and each restart gives a member a new address. See {@link Pods}. */
record PodTopology(Namespaces namespaces, Pods pods) implements Topology {

  /** The time until DNS returns a new address. */
  static final Duration DNS_LAG = Duration.ofSeconds(3);

  static Topology create(Namespaces namespaces, Path work) throws IOException {
    return new PodTopology(namespaces, new Pods(namespaces, work, DNS_LAG));
  }

  @Override
  public String means() {
    return "pods whose addresses change, with a DNS lag of " + DNS_LAG.toSeconds() + " s";
  }

  @Override
  public String host(String node) {
    return Pods.host(node);
  }

  @Override
  public List<String> prefix(String node) {
    return pods.prefix(node);
  }

  @Override
  public void prepareRestart(String member) throws IOException {
    pods.replace(member);
  }

  @Override
  public void impersonate(String spare, String member) throws IOException {
    pods.impersonate(spare, member);
  }

  @Override
  public void close() {
    pods.close();
  }
}
