package io.leasehold.harness.http;

import io.leasehold.harness.HostPort;
import io.leasehold.store.guard.HttpsCertificate;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.HostAndPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Access control for the HTTP API. Rejects cross-origin browser requests. If a bearer token is
 * configured, which a non-loopback address requires, changes need it, and reads do if they are
 * protected. Immutable.
 */
public final class HttpAccess {

  private static final String BEARER = "Bearer ";
  private static final String CROSS_ORIGIN = "cross-origin requests are not allowed";

  /** Readable without the token, because probes and metrics scrapers send none. */
  private static final Set<String> MONITORING_PATHS = Set.of("/health", "/live", "/metrics");

  private final HostPort at;
  private final boolean loopback;
  private final Optional<String> token;
  private final boolean protectsReads;
  private final Optional<HttpsCertificate> certificate;
  private final Optional<IdentityTokens> identities;

  private HttpAccess(
      HostPort at,
      boolean loopback,
      Optional<String> token,
      boolean protectsReads,
      Optional<HttpsCertificate> certificate,
      Optional<IdentityTokens> identities) {
    this.at = at;
    this.loopback = loopback;
    this.token = token;
    this.protectsReads = protectsReads;
    this.certificate = certificate;
    this.identities = identities;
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
    return new HttpAccess(at, loopback, token, false, Optional.empty(), Optional.empty());
  }

  /**
   * Returns rules that also accept the tokens of identities. Reads are protected, because a caller
   * could otherwise read beyond its prefixes by omitting its token.
   *
   * @param identities started and closed by the caller
   * @hidden
   * @since release 5
   */
  public static HttpAccess of(HostPort at, Optional<String> token, IdentityTokens identities) {
    return new HttpAccess(
        at, isLoopback(at.host()), token, true, Optional.empty(), Optional.of(identities));
  }

  /**
   * Returns rules that require the token for everything but probes and metrics.
   *
   * @throws IllegalStateException if there is no token
   * @since release 4
   */
  public HttpAccess withProtectedReads() {
    if (token.isEmpty() && identities.isEmpty()) {
      throw new IllegalStateException("reads cannot be protected without a token; configure one");
    }
    return new HttpAccess(at, loopback, token, true, certificate, identities);
  }

  /**
   * Returns rules for a port that serves only HTTPS.
   *
   * @param served started and closed by the caller
   * @hidden
   * @since release 4
   */
  public HttpAccess withHttps(HttpsCertificate served) {
    return new HttpAccess(at, loopback, token, protectsReads, Optional.of(served), identities);
  }

  /**
   * Returns {@code http} or {@code https}.
   *
   * @since release 4
   */
  public String scheme() {
    return certificate.isPresent() ? "https" : "http";
  }

  /**
   * Returns a warning if other hosts can read without the token.
   *
   * @since release 4
   */
  public Optional<String> warning() {
    return loopback || protectsReads
        ? Optional.empty()
        : Optional.of(
            "anyone who can reach %s can read all leases and download backups without the token; set --http-protect-reads"
                .formatted(at));
  }

  Optional<HttpsCertificate> certificate() {
    return certificate;
  }

  /** Returns the problems of the reloaded files. */
  Stream<String> fileWarnings() {
    return Stream.of(
            certificate.flatMap(HttpsCertificate::warning),
            identities.flatMap(IdentityTokens::warning))
        .flatMap(Optional::stream);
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
    if (origin != null
        && (authority == null || !origin.equalsIgnoreCase(scheme() + "://" + authority))) {
      throw Refusal.invalid(403, "Origin", CROSS_ORIGIN);
    }
    if (isCrossSite(request.getHeader("Sec-Fetch-Site"), request.getHeader("Sec-Fetch-Mode"))) {
      throw Refusal.invalid(403, "Sec-Fetch-Site", CROSS_ORIGIN);
    }
    var unused = authenticate(request);
  }

  /**
   * Throws a {@link Refusal} if the request needs a token, and has no valid one.
   *
   * @return the caller's identity; empty if the request is permitted without one
   */
  Optional<String> authenticate(HttpServerRequest request) {
    Optional<String> identity = identityOf(request);
    if ((token.isPresent() || identities.isPresent())
        && needsToken(request)
        && identity.isEmpty()
        && !hasSharedToken(request)) {
      throw unauthorized(request.response());
    }
    return identity;
  }

  /** Returns the error for a request without a valid token, and sets its header. */
  static Refusal unauthorized(HttpServerResponse response) {
    response.putHeader("WWW-Authenticate", "Bearer");
    return Refusal.invalid(
        401,
        "Authorization",
        "missing or wrong bearer token; send the header 'Authorization: Bearer TOKEN', or pass --token-file");
  }

  /** Returns the identity that the request's token has now. */
  Optional<String> identityOf(HttpServerRequest request) {
    return identities.flatMap(known -> bearerToken(request).flatMap(known::identityOf));
  }

  boolean hasSharedToken(HttpServerRequest request) {
    return bearerToken(request).filter(this::isSharedToken).isPresent();
  }

  boolean hasTokenFor(String identity) {
    return identities.filter(known -> known.hasTokenFor(identity)).isPresent();
  }

  private boolean needsToken(HttpServerRequest request) {
    boolean isRead =
        request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    return !isRead || (protectsReads && !MONITORING_PATHS.contains(String.valueOf(request.path())));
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
        || host.equalsIgnoreCase(at.host())
        || host.equalsIgnoreCase("[" + at.host() + "]")
        || host.equals("[0:0:0:0:0:0:0:1]")
        || host.equals("[::1]")
        || host.matches("127(\\.[0-9]{1,3}){3}");
  }

  private static Optional<String> bearerToken(HttpServerRequest request) {
    return Optional.ofNullable(request.getHeader("Authorization"))
        .filter(header -> header.regionMatches(true, 0, BEARER, 0, BEARER.length()))
        .map(header -> header.substring(BEARER.length()));
  }

  /** Compares in constant time. */
  private boolean isSharedToken(String given) {
    return token.isPresent()
        && MessageDigest.isEqual(
            token.get().getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
  }
}
