package io.leasehold.store.tls;

import io.leasehold.store.Member;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.StoreConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/** Forbids plaintext beyond loopback unless the configuration allows it. */
public final class PlaintextCheck {

  private static final String REMEDY =
      "give every node its TLS files (leasehold.tls.key, --tls-key), or allow plaintext if only members can reach the network (leasehold.insecure-network, --insecure)";

  private PlaintextCheck() {}

  /** Returns an error message if the node would listen or connect insecurely. */
  public static Optional<String> of(StoreConfig config) {
    if (isAllowed(config) || isUnknown(config.bindHost())) {
      return Optional.empty();
    }
    if (!isLoopback(config.bindHost())) {
      return Optional.of(
          "node %s would listen without TLS on %s, which is not a loopback address: %s"
              .formatted(config.nodeId(), config.bindHost(), REMEDY));
    }
    Optional<String> clientHost = config.clientPort().flatMap(ClientPortConfig::bindHost);
    if (clientHost.filter(host -> !isUnknown(host) && !isLoopback(host)).isPresent()) {
      return Optional.of(
          "node %s would serve clients without TLS on %s, which is not a loopback address: %s"
              .formatted(config.nodeId(), clientHost.orElseThrow(), REMEDY));
    }
    return config.members().stream().flatMap(member -> of(config, member).stream()).findFirst();
  }

  /** Returns an error message if connecting to this member would be insecure. */
  public static Optional<String> of(StoreConfig config, Member member) {
    if (isAllowed(config) || isLoopback(member.host())) {
      return Optional.empty();
    }
    return Optional.of(
        "node %s would connect without TLS to %s at %s, which is not a loopback address: %s"
            .formatted(config.nodeId(), member.id(), member.address(), REMEDY));
  }

  private static boolean isAllowed(StoreConfig config) {
    return config.tls().isPresent() || config.insecureNetwork();
  }

  /** Whether a bind host is unresolvable, which is reported as a separate error. */
  private static boolean isUnknown(String host) {
    return addresses(host).isEmpty();
  }

  /**
   * Whether all addresses of a host are loopback. False for an unresolvable name, which may later
   * resolve to any address.
   */
  public static boolean isLoopback(String host) {
    List<InetAddress> addresses = addresses(host);
    return !addresses.isEmpty() && addresses.stream().allMatch(InetAddress::isLoopbackAddress);
  }

  private static List<InetAddress> addresses(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException _) {
      return List.of();
    }
  }
}
