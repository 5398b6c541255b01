package io.leasehold.store.tls;

import io.leasehold.store.Member;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Maps addresses to the node ids expected in their certificates. Entries are never removed, so a
 * member that moves is accepted at both addresses. Thread-safe.
 */
public final class AddressBook {

  private final Map<String, Set<String>> nodes = new ConcurrentHashMap<>();
  private final Supplier<Iterable<Member>> group;

  /**
   * @param group supplies the current members
   */
  public AddressBook(Supplier<Iterable<Member>> group) {
    this.group = group;
  }

  public void add(Member member) {
    nodes
        .computeIfAbsent(key(member.host(), member.port()), _ -> ConcurrentHashMap.newKeySet())
        .add(member.id());
  }

  /**
   * Returns the names of the nodes that may answer at an address; none if it is not known.
   *
   * @param port -1 if {@code host} is {@code host:port}, as gRPC passes names that URIs reject
   */
  public Set<String> at(String host, int port) {
    group.get().forEach(this::add);
    return nodes.getOrDefault(key(host, port), Set.of()).stream()
        .collect(Collectors.toUnmodifiableSet());
  }

  private static String key(String host, int port) {
    String bare =
        host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    return bare.toLowerCase(Locale.ROOT) + (port < 0 ? "" : ":" + port);
  }
}
