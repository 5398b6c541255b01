package io.leasehold.harness.http;

import io.leasehold.harness.HostPort;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Access control for the HTTP API. Rejects cross-origin browser requests. If a bearer token is
 * configured, which a non-loopback address requires, changes need it and reads do not. Immutable.
 */
public final class HttpAccess {

  private static final String BEARER = "Bearer ";
  private static final String CROSS_ORIGIN = "cross-origin requests are not allowed";

  private final String ownHost;
  private final boolean loopback;
  private final Optional<String> token;

  private HttpAccess(String ownHost, boolean loopback, Optional<String> token) {
    this.ownHost = ownHost;
    this.loopback = loopback;
    this.token = token;
  }

  /**
   * Returns the rules for a node that listens on this address.
   *
   * @throws HttpStartException if the address is not loopback and there is no token
   */
  public static HttpAccess of(HostPort at, Optional<String> token) {
    boolean loopback = isLoopback(at.host());
    if (!loopback && token.isEmpty()) {
      throw new HttpStartException(
          "anyone who can reach "
              + at
              + " could revoke leases and change the membership; use a loopback address for"
              + " --http, or set --http-token-file",
          null);
    }
    return new HttpAccess(at.host(), loopback, token);
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Throws a {@link Refusal} unless the request is permitted. */
  void require(HttpServerRequest request) {
    HostAndPort authority = request.authority();
    if (loopback && (authority == null || !isLocalName(authority.host()))) {
      // Prevents DNS rebinding.
      throw Refusal.invalid(403, "Host", "the Host header must name a loopback address");
    }
    String origin = request.getHeader("Origin");
    if (origin != null && (authority == null || !origin.equalsIgnoreCase("http://" + authority))) {
      throw Refusal.invalid(403, "Origin", CROSS_ORIGIN);
    }
    if (isCrossSite(request.getHeader("Sec-Fetch-Site"), request.getHeader("Sec-Fetch-Mode"))) {
      throw Refusal.invalid(403, "Sec-Fetch-Site", CROSS_ORIGIN);
    }
    if (token.isPresent()
        && !request.method().equals(HttpMethod.GET)
        && !request.method().equals(HttpMethod.HEAD)
        && !isToken(token.get(), request.getHeader("Authorization"))) {
      request.response().putHeader("WWW-Authenticate", "Bearer");
      throw Refusal.invalid(
          401,
          "Authorization",
          "missing or wrong bearer token; send an Authorization header, or pass --token-file");
    }
  }

  /**
   * Browsers request embedded resources without an Origin header, but with fetch metadata.
   * Following a link from another server on the same host is allowed.
   */
  private static boolean isCrossSite(@Nullable String site, @Nullable String mode) {
    return site != null
        && !site.equals("same-origin")
        && !site.equals("none")
        && !(site.equals("same-site") && "navigate".equals(mode));
  }

  /** Includes the configured host, because the node prints its URL with it. */
  private boolean isLocalName(String host) {
    return host.equalsIgnoreCase("localhost")
        || host.equalsIgnoreCase(ownHost)
        || host.equalsIgnoreCase("[" + ownHost + "]")
        || host.equals("[0:0:0:0:0:0:0:1]")
        || host.equals("[::1]")
        || host.matches("127(\\.[0-9]{1,3}){3}");
  }

  /** Compares in constant time. */
  private static boolean isToken(String token, @Nullable String given) {
    return given != null
        && given.regionMatches(true, 0, BEARER, 0, BEARER.length())
        && MessageDigest.isEqual(
            token.getBytes(StandardCharsets.UTF_8),
            given.substring(BEARER.length()).getBytes(StandardCharsets.UTF_8));
  }
}
