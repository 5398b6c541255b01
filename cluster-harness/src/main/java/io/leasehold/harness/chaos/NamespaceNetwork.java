package io.leasehold.harness.chaos;

import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Puts each node in its own network namespace, connected by a bridge in another. Partitions are
 * iptables rules. Delays redirect connections through a relay at the bridge, because many hosts
 * lack netem. Needs root, {@code ip} and {@code iptables}.
 */
final class NamespaceNetwork implements Network {

  private static final int PORT = 7_100;
  private static final int CLIENT_PORT = 7_101;
  private static final int HTTP_PORT = 7_102;
  private static final int RELAY_PORT = 7_200;
  private static final String HUB = "10.77.0.254";
  private static final Duration RELAY_LIMIT = Duration.ofSeconds(20);

  private final String prefix;
  private final List<String> members;

  /** The members, then the remote clients. */
  private final List<String> nodes;

  private final List<Link> links = new ArrayList<>();
  private final List<String> slowed = new ArrayList<>();
  private @Nullable Worker relays;
  private int disturbances;

  /** A directed link from the connecting node to the listening node. */
  private record Link(String from, String to, int port) {
    boolean touches(String node) {
      return from.equals(node) || to.equals(node);
    }
  }

  private NamespaceNetwork(String prefix, List<String> members, List<String> clients) {
    this.prefix = prefix;
    this.members = List.copyOf(members);
    this.nodes = Stream.concat(members.stream(), clients.stream()).toList();
  }

  /**
   * Creates the namespaces and starts the relays.
   *
   * @param run makes the namespaces' names unique on the host
   * @param relay the command of the relay process
   * @param log the log file of the relay process
   * @throws IOException if the host rejects a command; the message names it
   */
  static NamespaceNetwork open(
      long run, List<String> members, List<String> clients, ProgramCommand relay, Path log)
      throws IOException {
    NamespaceNetwork network = new NamespaceNetwork("lease" + run + "-", members, clients);
    try {
      network.build();
      network.startRelays(relay, log);
    } catch (IOException e) {
      network.close();
      throw e;
    }
    return network;
  }

  private void build() throws IOException {
    String hub = prefix + "hub";
    Shell.run("ip", "netns", "add", hub);
    Shell.run("ip", "-n", hub, "link", "add", "hub", "type", "bridge");
    Shell.run("ip", "-n", hub, "link", "set", "hub", "up");
    Shell.run("ip", "-n", hub, "addr", "add", HUB + "/24", "dev", "hub");
    for (String node : nodes) {
      String namespace = prefix + node;
      String port = "port" + nodes.indexOf(node);
      Shell.run("ip", "netns", "add", namespace);
      Shell.run(
          "ip", "link", "add", "eth0", "netns", namespace, "type", "veth", "peer", "name", port,
          "netns", hub);
      Shell.run("ip", "-n", hub, "link", "set", port, "master", "hub", "up");
      Shell.run("ip", "-n", namespace, "addr", "add", address(node) + "/24", "dev", "eth0");
      Shell.run("ip", "-n", namespace, "link", "set", "eth0", "up");
      Shell.run("ip", "-n", namespace, "link", "set", "lo", "up");
      Shell.run("ip", "netns", "exec", namespace, "iptables", "-w", "-L", "-n");
      if (!members.contains(node)) {
        // This rule has no target. It only makes conntrack follow connections from their start,
        // which cutLink needs.
        Shell.run(rule(node, "OUTPUT", "-o", List.of("-m", "conntrack", "--ctstate", "NEW")));
      }
    }
  }

  private void startRelays(ProgramCommand relay, Path log) throws IOException {
    List<String> command = new ArrayList<>(prefix("hub"));
    command.addAll(relay.words());
    for (String from : nodes) {
      for (String to : members) {
        if (!members.contains(from)) {
          links.add(new Link(from, to, CLIENT_PORT));
          links.add(new Link(from, to, HTTP_PORT));
        } else if (!from.equals(to)) {
          links.add(new Link(from, to, PORT));
        }
      }
    }
    for (Link link : links) {
      command.add("%s %s %s %s".formatted(HUB, relayPort(link), address(link.to()), link.port()));
    }
    relays = Worker.start(command, log, System::nanoTime);
  }

  private int relayPort(Link link) {
    return RELAY_PORT + links.indexOf(link);
  }

  private String address(String node) {
    return "10.77.0." + (nodes.indexOf(node) + 1);
  }

  @Override
  public String means() {
    return "network namespaces with iptables, and relays for delays";
  }

  @Override
  public List<Member> members(String self) {
    return members.stream().map(node -> new Member(node, address(node), PORT)).toList();
  }

  @Override
  public Member clientPort(String member) {
    return new Member(member, address(member), CLIENT_PORT);
  }

  @Override
  public List<Member> seeds(String client) {
    return members.stream().map(this::clientPort).toList();
  }

  @Override
  public Member httpPort(String member) {
    return new Member(member, address(member), HTTP_PORT);
  }

  @Override
  public List<Member> httpBackends(String client) {
    return members.stream().map(this::httpPort).toList();
  }

  @Override
  public boolean allowsDiscovery() {
    return true;
  }

  @Override
  public List<String> prefix(String node) {
    return List.of("ip", "netns", "exec", prefix + node);
  }

  @Override
  public Undo cut(String node, String direction, boolean reset) throws IOException {
    return block(List.of(), node, direction, reset);
  }

  @Override
  public Undo cutLink(String client, String member, String direction, boolean reset)
      throws IOException {
    // Match on the original destination, to include connections that are redirected to a relay.
    return block(
        List.of("-m", "conntrack", "--ctorigdst", address(member)), client, direction, reset);
  }

  private Undo block(List<String> match, String node, String direction, boolean reset)
      throws IOException {
    List<List<String>> rules = new ArrayList<>();
    List<String> target = new ArrayList<>(match);
    target.addAll(
        reset
            ? List.of("-p", "tcp", "-j", "REJECT", "--reject-with", "tcp-reset")
            : List.of("-j", "DROP"));
    if (!direction.equals("out")) {
      rules.add(rule(node, "INPUT", "-i", target));
    }
    if (!direction.equals("in")) {
      rules.add(rule(node, "OUTPUT", "-o", target));
    }
    return insert(rules);
  }

  private List<String> rule(String node, String chain, String flag, List<String> target) {
    List<String> rule =
        new ArrayList<>(
            List.of(
                "ip", "netns", "exec", prefix + node, "iptables", "-w", "-A", chain, flag, "eth0"));
    rule.addAll(target);
    return rule;
  }

  @Override
  public Undo lose(String node, String probability) throws IOException {
    List<String> lost =
        List.of("-m", "statistic", "--mode", "random", "--probability", probability, "-j", "DROP");
    return insert(List.of(rule(node, "INPUT", "-i", lost)));
  }

  private static Undo insert(List<List<String>> rules) throws IOException {
    for (List<String> rule : rules) {
      Shell.run(rule);
    }
    return () -> {
      for (List<String> rule : rules) {
        Shell.run(rule.stream().map(word -> word.equals("-A") ? "-D" : word).toList());
      }
    };
  }

  @Override
  public Undo delay(String node, String how) throws IOException {
    Worker started = Objects.requireNonNull(relays);
    String unused = started.await("ready", RELAY_LIMIT);
    if (!started.isAlive()) {
      throw new IOException("the relay process exited; see relays.log");
    }
    String key = "d" + ++disturbances;
    List<Link> touched = links.stream().filter(link -> link.touches(node)).toList();
    List<List<String>> rules = new ArrayList<>();
    for (Link link : touched) {
      started.send("%s impose %s %s".formatted(links.indexOf(link), key, how));
      rules.add(outputRule(link, "nat", "DNAT", "--to-destination", HUB + ":" + relayPort(link)));
      // DNAT does not affect existing connections, so reset them to force a reconnect.
      rules.add(outputRule(link, "filter", "REJECT", "--reject-with", "tcp-reset"));
    }
    Undo direct = insert(rules);
    return () -> {
      direct.undo();
      for (Link link : touched) {
        started.send("%s lift %s".formatted(links.indexOf(link), key));
        started.send("%s half-close".formatted(links.indexOf(link)));
      }
    };
  }

  private List<String> outputRule(Link link, String table, String... target) {
    List<String> rule =
        new ArrayList<>(
            List.of(
                "ip",
                "netns",
                "exec",
                prefix + link.from(),
                "iptables",
                "-w",
                "-t",
                table,
                "-A",
                "OUTPUT",
                "-d",
                address(link.to()),
                "-p",
                "tcp",
                "--dport",
                String.valueOf(link.port()),
                "-j"));
    rule.addAll(List.of(target));
    return rule;
  }

  @Override
  public Undo slow(String node, String rate) throws IOException {
    String namespace = prefix + node;
    Shell.run(
        "tc", "-n", namespace, "qdisc", "replace", "dev", "eth0", "root", "tbf", "rate", rate,
        "burst", "16kbit", "latency", "800ms");
    slowed.add(node);
    return () -> {
      slowed.remove(node);
      // Overlapping faults share one qdisc, so delete it only when the last one ends.
      if (!slowed.contains(node)) {
        Shell.run("tc", "-n", namespace, "qdisc", "del", "dev", "eth0", "root");
      }
    };
  }

  @Override
  public void close() {
    if (relays != null) {
      relays.kill();
    }
    nodes.forEach(node -> Shell.attempt("ip", "netns", "del", prefix + node));
    Shell.attempt("ip", "netns", "del", prefix + "hub");
  }
}
