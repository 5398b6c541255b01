package io.leasehold.store.guard;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What one caller takes of something that all of them have to share. */
interface Quota {

  /** Whose shares count together; see {@link #host(SocketAddress)}. */
  Object host();

  /** How much it is. */
  long size();

  /** Who is at an address, whatever its port. */
  static Object host(@Nullable SocketAddress from) {
    return from instanceof InetSocketAddress internet && internet.getAddress() != null
        ? internet.getAddress()
        : "elsewhere";
  }

  /**
   * Returns who has to go when it is too much: the first of the host that takes most. So who takes
   * much pushes itself out, and a member finds room.
   *
   * @param shares at least one, whoever came first first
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
