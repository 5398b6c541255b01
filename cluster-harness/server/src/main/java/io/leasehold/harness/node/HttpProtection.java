package io.leasehold.harness.node;

import io.leasehold.Internal;
import io.leasehold.harness.HostPort;
import io.leasehold.harness.http.HttpAccess;
import io.leasehold.harness.http.IdentityTokens;
import io.leasehold.store.guard.HttpsCertificate;
import java.util.Optional;

/**
 * The HTTPS, identity and read protection settings of a node's HTTP port.
 *
 * @param protectsReads whether reads also need the token
 * @param certificate empty for plaintext; the node starts and closes it
 * @param identities started and closed likewise
 * @hidden
 */
@Internal
public record HttpProtection(
    boolean protectsReads,
    Optional<HttpsCertificate> certificate,
    Optional<IdentityTokens> identities) {

  static final HttpProtection NONE = new HttpProtection(false, Optional.empty(), Optional.empty());

  /** Returns the rules for a port; see {@link HttpAccess#of}. */
  public HttpAccess access(HostPort at, Optional<String> token) {
    HttpAccess open =
        identities
            .map(known -> HttpAccess.of(at, token, known))
            .orElseGet(() -> HttpAccess.of(at, token));
    HttpAccess access = protectsReads ? open.withProtectedReads() : open;
    return certificate.map(access::withHttps).orElse(access);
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
