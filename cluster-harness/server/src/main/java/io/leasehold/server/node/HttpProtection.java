package io.leasehold.server.node;

import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpAccess;
import io.leasehold.server.http.HttpStartException;
import io.leasehold.server.http.IdentityTokens;
import io.leasehold.store.tls.HttpsCertificate;
import java.util.Optional;

/**
 * The HTTPS, identity and read protection settings of a node's HTTP port.
 *
 * @param protectsReads whether reads also need the token; with identities they always do
 * @param certificate empty for plaintext; the node starts and closes it
 * @param identities started and closed likewise
 */
public record HttpProtection(
    boolean protectsReads,
    Optional<HttpsCertificate> certificate,
    Optional<IdentityTokens> identities) {

  static final HttpProtection DEFAULT =
      new HttpProtection(true, Optional.empty(), Optional.empty());

  /**
   * Returns the rules for a port.
   *
   * @param token the admin token
   * @param hasTls whether the node uses mutual TLS towards the members
   * @param insecureNetwork whether plaintext is allowed on an address other than loopback
   * @throws HttpStartException if they would expose the cluster or a token to the network
   */
  HttpAccess access(HostPort at, Optional<String> token, boolean hasTls, boolean insecureNetwork) {
    HttpAccess plain = plainAccess(at, token, hasTls);
    HttpAccess access = certificate.map(plain::withHttps).orElse(plain);
    if (access.exposesTokens() && !insecureNetwork) {
      throw new HttpStartException(
          "callers would send their tokens in plaintext to %s, which is not a loopback address; turn on HTTPS with --http-tls-key, %sor allow plaintext with --insecure-network"
              .formatted(
                  at,
                  hasTls
                      ? "remove --http-token-file and --http-identities-file if only probes and metrics use this port, "
                      : ""),
          null);
    }
    return access;
  }

  private HttpAccess plainAccess(HostPort at, Optional<String> token, boolean hasTls) {
    if (identities.isPresent()) {
      return HttpAccess.of(at, token, identities.get());
    }
    HttpAccess access =
        hasTls && token.isEmpty() ? HttpAccess.monitoringOnly(at) : HttpAccess.of(at, token);
    return protectsReads ? access : access.withOpenReads();
  }

  void startReloading() {
    certificate.ifPresent(HttpsCertificate::start);
    identities.ifPresent(IdentityTokens::start);
  }

  void stopReloading() {
    certificate.ifPresent(HttpsCertificate::close);
    identities.ifPresent(IdentityTokens::close);
  }
}
