package io.leasehold.store.member.peers;

import io.leasehold.store.Member;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Explains why members may be slow to connect if their names have both kinds of address. gRPC tries
 * one address after another, and waits 30 s for one whose packets are dropped.
 */
@NullMarked
public final class DualStackWarning {

  /** Resolves a host to its addresses, in the order in which connections try them. May block. */
  public interface Resolver {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  private DualStackWarning() {}

  /** Returns the warning about the first such member, if there is one. */
  public static Optional<String> of(List<Member> members, Resolver resolver) {
    return members.stream().flatMap(member -> of(member, resolver).stream()).findFirst();
  }

  private static Optional<String> of(Member member, Resolver resolver) {
    InetAddress[] all;
    try {
      all = resolver.addresses(member.host());
    } catch (UnknownHostException _) {
      return Optional.empty();
    }
    InetAddress first = all[0];
    boolean isIpv4 = first instanceof Inet4Address;
    return Stream.of(all)
        .filter(other -> other instanceof Inet4Address != isIpv4 && !first.isLoopbackAddress())
        .findFirst()
        .map(other ->
            "each connection to %s at %s tries %s for 30 s before %s: if the network drops %s, start every member and client with -Djava.net.preferIPv6Addresses=%s (docs/troubleshooting.md, No leader is elected)"
                .formatted(
                    member.id(),
                    member.address(),
                    first.getHostAddress(),
                    other.getHostAddress(),
                    isIpv4 ? "IPv4" : "IPv6",
                    isIpv4));
  }
}
