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
 * Who may call a node over HTTP. On loopback whoever is on the machine; but not the pages of others
 * in a browser there, which it would call for them. On another address whoever knows a token may
 * change something, and everybody who reaches it may look. Immutable.
 */
public final class HttpAccess {

  private static final String BEARER = "Bearer ";
  private static final String OF_OTHERS = "cross-origin requests are not allowed";

  private final String ownHost;
  private final boolean loopback;
  private final Optional<String> token;

  private HttpAccess(String ownHost, boolean loopback, Optional<String> token) {
    this.ownHost = ownHost;
    this.loopback = loopback;
    this.token = token;
  }

  /**
   * Access to a node that listens there.
   *
   * @throws HttpStartException if that is not on loopback and there is no token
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

  /** Refuses a call that its caller may not make. */
  void require(HttpServerRequest request) {
    HostAndPort called = request.authority();
    if (loopback && (called == null || !isLocalName(called.host()))) {
      // A name that its owner has come to stand for this machine, in a page of his.
      throw Refusal.invalid(403, "Host", "the Host header must name a loopback address");
    }
    String origin = request.getHeader("Origin");
    if (origin != null && (called == null || !origin.equalsIgnoreCase("http://" + called))) {
      throw Refusal.invalid(403, "Origin", OF_OTHERS);
    }
    if (isShownByAnotherPage(
        request.getHeader("Sec-Fetch-Site"), request.getHeader("Sec-Fetch-Mode"))) {
      throw Refusal.invalid(403, "Sec-Fetch-Site", OF_OTHERS);
    }
    if (token.isPresent()
        && !request.method().equals(HttpMethod.GET)
        && !isToken(token.get(), request.getHeader("Authorization"))) {
      request.response().putHeader("WWW-Authenticate", "Bearer");
      throw Refusal.invalid(
          401,
          "Authorization",
          "missing or wrong bearer token; send an Authorization header, or pass --token-file");
    }
  }

  /**
   * What a page shows, such as a picture, is asked for without an origin; browsers say in other
   * words where the page is from. Links from servers of the same machine may be followed.
   */
  private static boolean isShownByAnotherPage(@Nullable String site, @Nullable String mode) {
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

  /** In a time that says nothing of how much of it is right. */
  private static boolean isToken(String token, @Nullable String given) {
    return given != null
        && given.regionMatches(true, 0, BEARER, 0, BEARER.length())
        && MessageDigest.isEqual(
            token.getBytes(StandardCharsets.UTF_8),
            given.substring(BEARER.length()).getBytes(StandardCharsets.UTF_8));
  }
}
