package io.leasehold.store.member.peers;

import io.leasehold.store.Member;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;

/** The result of a TCP connection attempt to a member. */
public enum PortProbe {
  /** A process listens on the port. */
  OPEN,
  /** The host is up and nothing listens on the port. */
  REFUSED,
  /** The host is unresolvable, unreachable or silent. */
  UNKNOWN;

  /**
   * Connects as gRPC does: without a proxy, and to each address of the host in turn. Blocks.
   *
   * @param ip the address to use instead of the host's
   * @param timeout per address; must be far below the operating system's connect timeout, which
   *     Java reports with the same exception type as a refusal
   */
  public static PortProbe of(Member member, Optional<InetAddress> ip, Duration timeout) {
    InetAddress[] addresses;
    try {
      addresses =
          ip.isPresent() ? new InetAddress[] {ip.get()} : InetAddress.getAllByName(member.host());
    } catch (UnknownHostException _) {
      return UNKNOWN;
    }
    boolean refused = false;
    boolean silent = false;
    for (InetAddress address : addresses) {
      try (Socket socket = new Socket(Proxy.NO_PROXY)) {
        socket.connect(new InetSocketAddress(address, member.port()), (int) timeout.toMillis());
        return OPEN;
      } catch (ConnectException _) {
        refused = true;
      } catch (IOException e) {
        // An address without a route, such as IPv6 on an IPv4 network, is no evidence either way.
        silent |= e instanceof SocketTimeoutException;
      }
    }
    return refused && !silent ? REFUSED : UNKNOWN;
  }
}
