package io.leasehold.store.member.connections;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One peer's usage of a shared resource. */
interface Quota {

  /** The key by which usage is summed; see {@link #host(SocketAddress)}. */
  Object host();

  long size();

  /** Returns the address without its port. */
  static Object host(@Nullable SocketAddress from) {
    return from instanceof InetSocketAddress internet && internet.getAddress() != null
        ? internet.getAddress()
        : "elsewhere";
  }

  /**
   * Selects the oldest entry of the host with the highest usage, so that a flood evicts itself.
   *
   * @param shares not empty, oldest first
   */
  static <C> C firstOfMost(Map<C, ? extends Quota> shares) {
    Map<Object, Long> ofHost =
        shares.values().stream().collect(groupingBy(Quota::host, summingLong(Quota::size)));
    long most = ofHost.values().stream().mapToLong(Long::longValue).max().orElseThrow();
    return shares.entrySet().stream()
        .filter(each -> ofHost.getOrDefault(each.getValue().host(), 0L) == most)
        .findFirst()
        .orElseThrow()
        .getKey();
  }
}
