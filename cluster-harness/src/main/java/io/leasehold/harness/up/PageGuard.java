package io.leasehold.harness.up;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets nobody but the page itself in. The server listens on loopback, but any page in the same
 * browser can send requests there: a name of its own that leads to loopback (DNS rebinding) shows
 * in the Host header, and a request from another page in the Origin header. Immutable.
 */
final class PageGuard {

  private final Set<String> hosts;

  /**
   * @param port that the server listens on
   */
  PageGuard(int port) {
    this.hosts =
        port == 80
            ? Set.of("127.0.0.1", "localhost", "[::1]", "127.0.0.1:80", "localhost:80", "[::1]:80")
            : Set.of("127.0.0.1:" + port, "localhost:" + port, "[::1]:" + port);
  }

  /**
   * Looks at a request.
   *
   * @param isChange whether it is to change something
   * @param host its Host header
   * @param origin its Origin header
   * @param site its Sec-Fetch-Site header
   * @param contentType its Content-Type header
   * @return why it is refused; empty when it is not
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
