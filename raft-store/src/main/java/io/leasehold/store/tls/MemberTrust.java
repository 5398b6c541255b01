package io.leasehold.store.tls;

import io.leasehold.store.config.StoreConfig;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509TrustManager;

/**
 * Accepts certificates that a trusted CA issued to a node of this cluster. A server must also be
 * the node expected at its address. This replaces hostname verification, because members can move
 * or share a host. Thread-safe.
 */
final class MemberTrust extends EngineTrust {

  private final StoreConfig config;
  private final AddressBook addresses;
  private final BiConsumer<String, String> onRejected;

  MemberTrust(
      StoreConfig config,
      AddressBook addresses,
      BiConsumer<String, String> onRejected,
      Supplier<X509TrustManager> authorities) {
    super(authorities);
    this.config = config;
    this.addresses = addresses;
    this.onRejected = onRejected;
  }

  /**
   * Checks a client without logging a rejection. The port's filter logs it, since it knows the
   * client's address.
   */
  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    requireTrustedClient(chain, authType);
    var _ = requireNodes(chain[0]);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    String host = String.valueOf(engine.getPeerHost());
    try {
      requireTrustedServer(chain, authType);
      Set<String> nodes = requireNodes(chain[0]);
      Set<String> expected = addresses.at(host, engine.getPeerPort());
      if (Collections.disjoint(nodes, expected)) {
        throw new RejectedCertificateException(
            "expected the node at %s:%s to be %s, but the certificate names %s: correct the address or the certificate"
                .formatted(host, engine.getPeerPort(), expected, nodes));
      }
    } catch (CertificateException e) {
      onRejected.accept(host, String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private Set<String> requireNodes(X509Certificate certificate) throws CertificateException {
    Set<String> nodes = NodeNames.in(certificate, config);
    if (nodes.isEmpty()) {
      throw new RejectedCertificateException(
          "the certificate " + NodeNames.mismatch(certificate, config, "ID"));
    }
    return nodes;
  }
}
