package io.leasehold.harness.up;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests from other web pages. The server listens on loopback, but any page in the same
 * browser can send requests there. The Host header reveals DNS rebinding, and the Origin header
 * reveals cross-origin requests. Immutable.
 */
final class PageGuard {

  private final Set<String> hosts;

  /**
   * @param port the server's port
   */
  PageGuard(int port) {
    this.hosts =
        port == 80
            ? Set.of("127.0.0.1", "localhost", "[::1]", "127.0.0.1:80", "localhost:80", "[::1]:80")
            : Set.of("127.0.0.1:" + port, "localhost:" + port, "[::1]:" + port);
  }

  /**
   * Validates a request.
   *
   * @param isChange whether the request changes state
   * @param host the Host header
   * @param origin the Origin header
   * @param site the Sec-Fetch-Site header
   * @param contentType the Content-Type header
   * @return the reason for rejecting the request; empty if it is allowed
   */
  Optional<String> fault(
      boolean isChange,
      @Nullable String host,
      @Nullable String origin,
      @Nullable String site,
      @Nullable String contentType) {
    if (host == null || !hosts.contains(host.toLowerCase(Locale.ROOT))) {
      return Optional.of("this page is served only as 127.0.0.1 or localhost");
    }
    if (origin != null && !origin.equalsIgnoreCase("http://" + host)) {
      return Optional.of("cross-origin requests are not allowed");
    }
    if (!isChange) {
      return Optional.empty();
    }
    if (origin == null || (site != null && !site.equals("same-origin"))) {
      return Optional.of("only the page itself may make changes; use a node's HTTP API instead");
    }
    if (contentType == null || !contentType.startsWith("application/json")) {
      return Optional.of("Content-Type must be application/json");
    }
    return Optional.empty();
  }
}
