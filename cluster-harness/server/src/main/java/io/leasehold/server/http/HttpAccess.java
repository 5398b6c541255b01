package io.leasehold.server.http;

import io.leasehold.server.HostPort;
import io.leasehold.store.tls.HttpsCertificate;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.HostAndPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Access control for the HTTP API. Rejects cross-origin browser requests, and decides which
 * requests need a bearer token. Immutable.
 */
public final class HttpAccess {

  private static final String BEARER = "Bearer ";
  private static final String CROSS_ORIGIN = "cross-origin requests are not allowed";

  /** Readable without the token, because probes and metrics scrapers send none. */
  private static final Set<String> MONITORING_PATHS = Set.of("/health", "/live", "/metrics");

  /** The routes that a caller without a token may use. */
  private enum Open {
    MONITORING,
    READS_EXCEPT_BACKUP,
    EVERYTHING
  }

  private final HostPort at;
  private final boolean loopback;
  private final Optional<String> token;
  private final Open open;
  private final Optional<HttpsCertificate> certificate;
  private final Optional<IdentityTokens> identities;

  private HttpAccess(
      HostPort at,
      Optional<String> token,
      Open open,
      Optional<HttpsCertificate> certificate,
      Optional<IdentityTokens> identities) {
    this.at = at;
    this.loopback = isLoopback(at.host());
    this.token = token;
    this.open = open;
    this.certificate = certificate;
    this.identities = identities;
  }

  /**
   * Returns rules that require the token for everything but probes and metrics. Without a token,
   * they permit everything.
   *
   * @throws HttpStartException if the address is not loopback and there is no token
   */
  public static HttpAccess of(HostPort at, Optional<String> token) {
    Open open = token.isPresent() ? Open.MONITORING : Open.EVERYTHING;
    HttpAccess access = new HttpAccess(at, token, open, Optional.empty(), Optional.empty());
    if (!access.loopback && token.isEmpty()) {
      throw new HttpStartException(
          "anyone who can reach "
              + at
              + " could revoke leases and change the membership; use a loopback address for"
              + " --http, or set --http-token-file",
          null);
    }
    return access;
  }

  /**
   * Returns rules that also accept the tokens of identities.
   *
   * @param identities started and closed by the caller
   */
  public static HttpAccess of(HostPort at, Optional<String> token, IdentityTokens identities) {
    return new HttpAccess(at, token, Open.MONITORING, Optional.empty(), Optional.of(identities));
  }

  /**
   * Returns the rules of a node with TLS and no token. It serves only probes and metrics, because
   * any other route would bypass the rights that certificates grant.
   */
  public static HttpAccess monitoringOnly(HostPort at) {
    return new HttpAccess(
        at, Optional.empty(), Open.MONITORING, Optional.empty(), Optional.empty());
  }

  /** Returns rules under which reads need no token, except for a backup. */
  public HttpAccess withOpenReads() {
    return open == Open.EVERYTHING
        ? this
        : new HttpAccess(at, token, Open.READS_EXCEPT_BACKUP, certificate, identities);
  }

  /**
   * Returns rules for a port that serves only HTTPS.
   *
   * @param served started and closed by the caller
   */
  public HttpAccess withHttps(HttpsCertificate served) {
    return new HttpAccess(at, token, open, Optional.of(served), identities);
  }

  /** Returns {@code http} or {@code https}. */
  public String scheme() {
    return certificate.isPresent() ? "https" : "http";
  }

  /** Whether callers would send tokens across the network in plaintext. */
  public boolean exposesTokens() {
    return acceptsTokens() && !loopback && certificate.isEmpty();
  }

  private boolean acceptsTokens() {
    return token.isPresent() || identities.isPresent();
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
    } catch (UnknownHostException _) {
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
    var _ = authenticate(request);
  }

  /**
   * Throws a {@link Refusal} if the request needs a token, and has no valid one.
   *
   * @return the caller's identity; empty if the request is permitted without one
   */
  Optional<String> authenticate(HttpServerRequest request) {
    Optional<String> identity = identityOf(request);
    if (needsToken(request) && identity.isEmpty() && !hasSharedToken(request)) {
      throw acceptsTokens()
          ? unauthorized(request.response())
          : unauthorized(
              request.response(),
              "this node has TLS and no HTTP token, so it serves only probes and metrics; start it with --http-token-file, or use a member's client port with --connect");
    }
    return identity;
  }

  /** Returns the error for a request without a valid token, and sets its header. */
  static Refusal unauthorized(HttpServerResponse response) {
    return unauthorized(
        response,
        "missing or wrong bearer token; send the header 'Authorization: Bearer TOKEN', or pass --token-file");
  }

  private static Refusal unauthorized(HttpServerResponse response, String message) {
    response.putHeader("WWW-Authenticate", "Bearer");
    return Refusal.invalid(401, "Authorization", message);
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
    String path = String.valueOf(request.path());
    return switch (open) {
      case MONITORING -> !isRead || !MONITORING_PATHS.contains(path);
      // Decodes the path as the routes do, so that no other spelling reaches the backup.
      case READS_EXCEPT_BACKUP -> !isRead || UrlText.path(path).equals(List.of("backup"));
      case EVERYTHING -> false;
    };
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
