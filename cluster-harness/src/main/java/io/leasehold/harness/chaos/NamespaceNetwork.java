package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.relay.RelayMain;
import io.leasehold.harness.process.Program;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults between {@link Namespaces}, on top of a {@link Topology}. Partitions are iptables
 * rules. Delays redirect connections through a relay at the bridge, because many hosts lack netem.
 * Needs root, {@code ip} and {@code iptables}.
 */
final class NamespaceNetwork implements Network {

  private static final int PORT = 7_100;
  private static final int CLIENT_PORT = 7_101;
  private static final int HTTP_PORT = 7_102;
  private static final int RELAY_PORT = 7_200;
  private static final String HUB = Namespaces.HUB_ADDRESS;
  private static final Duration RELAY_LIMIT = Duration.ofSeconds(20);

  private final Namespaces namespaces;
  private final Topology topology;
  private final List<String> members;

  /** The members, then the remote clients. */
  private final List<String> nodes;

  private final List<Link> links = new ArrayList<>();
  private final List<String> slowed = new ArrayList<>();

  /** The active faults' rules, which are computed again when an address changes. */
  private final List<Supplier<List<Rule>>> inserted = new ArrayList<>();

  private @Nullable Worker relays;
  private int disturbances;

  /** A directed link from the connecting node to the listening node. */
  private record Link(String from, String to, int port) {
    boolean touches(String node) {
      return from.equals(node) || to.equals(node);
    }
  }

  /** An iptables rule of one node, without the option that appends or deletes it. */
  private record Rule(String node, String table, String text) {}

  private NamespaceNetwork(Topology topology, List<String> members, List<String> clients) {
    this.namespaces = topology.namespaces();
    this.topology = topology;
    this.members = List.copyOf(members);
    this.nodes = Stream.concat(members.stream(), clients.stream()).toList();
  }

  /**
   * Creates the namespaces and starts the relays.
   *
   * @param run makes the namespaces' names unique on the host
   * @param spares further namespaces, which no network fault targets
   * @param log the log file of the relay process
   * @throws IOException if the host rejects a command; the message names it
   */
  static NamespaceNetwork open(
      long run,
      List<String> members,
      List<String> clients,
      List<String> spares,
      Topology.Factory topology,
      Path log)
      throws IOException {
    Namespaces namespaces =
        Namespaces.create(
            "lease" + run + "-",
            Stream.of(members, clients, spares).flatMap(List::stream).toList());
    NamespaceNetwork network;
    try {
      network = new NamespaceNetwork(topology.create(namespaces), members, clients);
    } catch (IOException e) {
      namespaces.close();
      throw e;
    }
    try {
      network.prepareIptables();
      network.startRelays(log);
    } catch (IOException e) {
      network.close();
      throw e;
    }
    return network;
  }

  private void prepareIptables() throws IOException {
    for (String node : nodes) {
      namespaces.iptables(node, "-L -n");
      if (!members.contains(node)) {
        // This rule has no target. It only makes conntrack follow connections from their start,
        // which cutLink needs.
        namespaces.iptables(node, "-A OUTPUT -o eth0 -m conntrack --ctstate NEW");
      }
    }
  }

  private void startRelays(Path log) throws IOException {
    Program program =
        ChaosPrograms.small(RelayMain.class, 64).under(namespaces.prefix(Namespaces.HUB));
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
      program.arguments(
          "%s %s %s %s".formatted(HUB, relayPort(link), address(link.to()), link.port()));
    }
    relays = Worker.start(program, log, System::nanoTime);
    for (Link link : links) {
      // A relayed connection ends in the hub, so it lacks the topology's delay.
      long millis = topology.roundTrip(link.from(), link.to()).toMillis() / 2;
      relays.send("%s impose distance delay %s".formatted(links.indexOf(link), millis));
    }
  }

  private int relayPort(Link link) {
    return RELAY_PORT + links.indexOf(link);
  }

  private String address(String node) {
    return namespaces.address(node);
  }

  @Override
  public String means() {
    return "network namespaces with iptables, and relays for delays";
  }

  @Override
  public String topology() {
    return topology.means();
  }

  @Override
  public List<Member> members(String self) {
    return members.stream().map(node -> new Member(node, topology.host(node), PORT)).toList();
  }

  @Override
  public Member clientPort(String member) {
    return new Member(member, topology.host(member), CLIENT_PORT);
  }

  @Override
  public List<Member> seeds(String client) {
    return members.stream().map(this::clientPort).toList();
  }

  @Override
  public Member httpPort(String member) {
    return new Member(member, topology.host(member), HTTP_PORT);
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
    return topology.prefix(node);
  }

  @Override
  public Optional<String> prepareRestart(String member) throws IOException {
    String old = address(member);
    List<Rule> outdated = activeRules();
    topology.prepareRestart(member);
    if (address(member).equals(old)) {
      return Optional.empty();
    }
    // In this order, so that no active fault has a gap.
    apply("-A", activeRules());
    apply("-D", outdated);
    for (Link link : links) {
      if (link.to().equals(member)) {
        Objects.requireNonNull(relays)
            .send("%s target %s".formatted(links.indexOf(link), address(member)));
      }
    }
    return Optional.of(address(member));
  }

  @Override
  public void impersonate(String spare, String member)
      throws IOException, FaultNotPossibleException {
    topology.impersonate(spare, member);
  }

  private List<Rule> activeRules() {
    return inserted.stream().flatMap(rules -> rules.get().stream()).toList();
  }

  @Override
  public Undo cut(String node, String direction, boolean reset) throws IOException {
    return insert(() -> block("", node, direction, reset));
  }

  @Override
  public Undo cutLink(String client, String member, String direction, boolean reset)
      throws IOException {
    // Match on the original destination, to include connections that are redirected to a relay.
    return insert(
        () -> block("-m conntrack --ctorigdst " + address(member) + " ", client, direction, reset));
  }

  private List<Rule> block(String match, String node, String direction, boolean reset) {
    List<Rule> rules = new ArrayList<>();
    String target = match + (reset ? "-p tcp -j REJECT --reject-with tcp-reset" : "-j DROP");
    if (!direction.equals("out")) {
      rules.add(new Rule(node, "filter", "INPUT -i eth0 " + target));
    }
    if (!direction.equals("in")) {
      rules.add(new Rule(node, "filter", "OUTPUT -o eth0 " + target));
    }
    return rules;
  }

  @Override
  public Undo lose(String node, String probability) throws IOException {
    String lost = "INPUT -i eth0 -m statistic --mode random --probability " + probability;
    return insert(() -> List.of(new Rule(node, "filter", lost + " -j DROP")));
  }

  private Undo insert(Supplier<List<Rule>> rules) throws IOException {
    apply("-A", rules.get());
    inserted.add(rules);
    return () -> {
      inserted.remove(rules);
      apply("-D", rules.get());
    };
  }

  private void apply(String option, List<Rule> rules) throws IOException {
    for (Rule rule : rules) {
      namespaces.iptables(rule.node(), "-t " + rule.table() + " " + option + " " + rule.text());
    }
  }

  @Override
  public Undo delay(String node, String how) throws IOException {
    Worker started = Objects.requireNonNull(relays);
    var _ = started.await("ready", RELAY_LIMIT);
    if (!started.isAlive()) {
      throw new IOException("the relay process exited; see relays.log");
    }
    String key = "d" + ++disturbances;
    List<Link> touched = links.stream().filter(link -> link.touches(node)).toList();
    for (Link link : touched) {
      started.send("%s impose %s %s".formatted(links.indexOf(link), key, how));
    }
    Undo direct = insert(() -> redirect(touched));
    return () -> {
      direct.undo();
      for (Link link : touched) {
        started.send("%s lift %s".formatted(links.indexOf(link), key));
        started.send("%s half-close".formatted(links.indexOf(link)));
      }
    };
  }

  private List<Rule> redirect(List<Link> touched) {
    List<Rule> rules = new ArrayList<>();
    for (Link link : touched) {
      String match = "OUTPUT -d " + address(link.to()) + " -p tcp --dport " + link.port();
      rules.add(
          new Rule(
              link.from(),
              "nat",
              match + " -j DNAT --to-destination " + HUB + ":" + relayPort(link)));
      // DNAT does not affect existing connections, so reset them to force a reconnect.
      rules.add(new Rule(link.from(), "filter", match + " -j REJECT --reject-with tcp-reset"));
    }
    return rules;
  }

  @Override
  public Undo slow(String node, String rate) throws IOException {
    String namespace = namespaces.name(node);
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
    topology.close();
    namespaces.close();
  }
}
