package io.leasehold.harness.chaos;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * One network namespace per node, connected by a bridge in another namespace, the hub. The host's
 * own namespace is not connected. Needs root and {@code ip}. Not thread-safe.
 */
public final class Namespaces implements AutoCloseable {

  /** The name of the hub's namespace, and of the bridge in it. */
  public static final String HUB = "hub";

  /** The hub's address, which all nodes can reach. */
  public static final String HUB_ADDRESS = "10.77.0.254";

  private static final String PREFIX_LENGTH = "/16";

  /** The subnet of all addresses. */
  public static final String SUBNET = "10.77.0.0" + PREFIX_LENGTH;

  private static final int HOSTS_PER_OCTET = 250;
  private static final int ADDRESSES_MAX = 256 * HOSTS_PER_OCTET;

  /** A locally administered MAC address that no interface has. */
  private static final String UNUSED_MAC = "02:00:00:00:00:01";

  private final String prefix;
  private final List<String> nodes;
  private final Map<String, String> addresses = new HashMap<>();
  private int assigned;

  private Namespaces(String prefix, List<String> nodes) {
    this.prefix = prefix;
    this.nodes = List.copyOf(nodes);
  }

  /**
   * Creates the namespaces. The nodes get the addresses 10.77.0.1, 10.77.0.2 and so on.
   *
   * @param prefix makes the namespaces' names unique on the host
   * @throws IOException if the host rejects a command; the message names it
   */
  public static Namespaces create(String prefix, List<String> nodes) throws IOException {
    Namespaces namespaces = new Namespaces(prefix, nodes);
    try {
      namespaces.build();
    } catch (IOException e) {
      namespaces.close();
      throw e;
    }
    return namespaces;
  }

  private void build() throws IOException {
    Shell.run("ip", "netns", "add", name(HUB));
    ip(HUB, "link add " + HUB + " type bridge");
    ip(HUB, "link set " + HUB + " up");
    ip(HUB, "addr add " + HUB_ADDRESS + PREFIX_LENGTH + " dev " + HUB);
    for (String node : nodes) {
      String port = "port" + nodes.indexOf(node);
      Shell.run("ip", "netns", "add", name(node));
      ip(node, "link add eth0 type veth peer name " + port + " netns " + name(HUB));
      ip(HUB, "link set " + port + " master " + HUB + " up");
      assignAddress(node);
      ip(node, "link set eth0 up");
      ip(node, "link set lo up");
    }
  }

  private void assignAddress(String node) throws IOException {
    if (assigned == ADDRESSES_MAX) {
      throw new IOException("all " + ADDRESSES_MAX + " addresses were used; shorten the run");
    }
    String address = "10.77." + assigned / HOSTS_PER_OCTET + "." + (assigned % HOSTS_PER_OCTET + 1);
    assigned++;
    ip(node, "addr add " + address + PREFIX_LENGTH + " dev eth0");
    addresses.put(node, address);
  }

  /** The nodes, without the hub. */
  public List<String> nodes() {
    return nodes;
  }

  /** A node's current address. */
  public String address(String node) {
    return Objects.requireNonNull(addresses.get(node), node);
  }

  /** The name on the host of the namespace of a node or of the {@link #HUB}. */
  public String name(String node) {
    return prefix + node;
  }

  /** The command prefix that runs a program in the namespace of a node or of the {@link #HUB}. */
  public List<String> prefix(String node) {
    return List.of("ip", "netns", "exec", name(node));
  }

  /** Gives a node an unused address. Packets to its old address get no response of any kind. */
  void changeAddress(String node) throws IOException {
    String old = address(node);
    // Without a permanent entry, a failed ARP request would report the host as unreachable.
    String silence = "neigh replace " + old + " lladdr " + UNUSED_MAC + " nud permanent dev ";
    ip(node, "addr del " + old + PREFIX_LENGTH + " dev eth0");
    assignAddress(node);
    ip(HUB, silence + HUB);
    for (String other : nodes) {
      ip(other, silence + "eth0");
    }
  }

  /** Runs {@code ip} in a namespace, with arguments that are separated by spaces. */
  private void ip(String node, String arguments) throws IOException {
    Shell.run("ip", "-n", name(node), List.of(arguments.split(" ", -1)));
  }

  /** Runs {@code iptables} in a namespace, with arguments that are separated by spaces. */
  void iptables(String node, String arguments) throws IOException {
    Shell.run(prefix(node), "iptables", "-w", List.of(arguments.split(" ", -1)));
  }

  /** Deletes the namespaces. Processes in them must be stopped separately. */
  @Override
  public void close() {
    nodes.forEach(node -> Shell.attempt("ip", "netns", "del", name(node)));
    Shell.attempt("ip", "netns", "del", name(HUB));
  }
}
