package io.leasehold.server;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.InputText;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import org.apache.ratis.thirdparty.com.google.common.net.HostAndPort;

/**
 * A network address.
 *
 * @param host a name or an IP address; IPv6 without brackets
 * @param port 0 to 65535; a server given 0 picks a free port
 */
public record HostPort(String host, int port) {

  /** The default host, so that a port is never exposed by accident. */
  public static final String LOOPBACK = "127.0.0.1";

  public HostPort {
    requireNonNull(host, "host");
    if (host.isBlank()) {
      throw new IllegalArgumentException("a host is missing before port " + port);
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("the port must be 0 to 65535: " + port);
    }
  }

  /**
   * Parses {@code host:port}, {@code [ipv6]:port}, or a port alone, which means loopback. Ignores a
   * leading {@code http://} and a trailing slash.
   */
  public static HostPort parse(String text) {
    String bare = InputText.strip(text).replaceAll("(?i)^http://|/$", "");
    HostAndPort address =
        InputText.address(
            bare.matches("\\d+") ? LOOPBACK + ":" + bare : bare,
            0,
            cause -> malformed(cause, text));
    String host = address.getHost();
    if (!host.matches("[^:/\\s]+|[\\p{XDigit}:.]+(%[\\w.-]+)?")) {
      throw malformed("is malformed", text);
    }
    return new HostPort(host, address.getPort());
  }

  private static IllegalArgumentException malformed(String cause, String text) {
    return new IllegalArgumentException(
        "%s: %s; write host:port, with IPv6 in brackets".formatted(cause, Quoted.text(text)));
  }

  /**
   * Returns the base URL. A name that {@link URI} does not accept as a host, such as {@code
   * shop_app_2}, is resolved first.
   *
   * @throws IllegalArgumentException if such a name cannot be resolved
   */
  public URI uri() {
    URI uri = URI.create("http://" + this);
    if (uri.getHost() != null) {
      return uri;
    }
    try {
      return URI.create(
          "http://" + new HostPort(InetAddress.getByName(host).getHostAddress(), port));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(
          "cannot resolve host " + Quoted.text(host) + "; check the name, or use its address", e);
    }
  }

  @Override
  public String toString() {
    return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
  }
}
