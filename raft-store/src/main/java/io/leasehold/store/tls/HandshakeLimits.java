package io.leasehold.store.tls;

import io.leasehold.store.TlsFiles;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The JDK's limits on the handshake messages that it receives. A peer's limits are unknown, so this
 * JVM's stand for them. JDK 25 accepts only 8 certificates from a caller, so a chain of 9 or 10 is
 * reported only by the failed handshake.
 */
final class HandshakeLimits {

  private static final String CHAIN_PROPERTY = "jdk.tls.maxCertificateChainLength";
  private static final int CHAIN_MAX = Integer.getInteger(CHAIN_PROPERTY, 10);
  private static final int MESSAGE_BYTES_MAX =
      Integer.getInteger("jdk.tls.maxHandshakeMessageSize", 32 * 1024);

  /** The rest of a CertificateRequest, mostly signature algorithms, as measured on JDK 25. */
  private static final int REQUEST_OVERHEAD_BYTES = 75;

  private HandshakeLimits() {}

  /** Whether a CertificateRequest has room for the names of these CAs (RFC 8446, section 4.2.4). */
  static boolean namesFit(X509Certificate[] authorities) {
    int bytes =
        Stream.of(authorities)
            .mapToInt(each -> Short.BYTES + each.getSubjectX500Principal().getEncoded().length)
            .sum();
    return bytes + REQUEST_OVERHEAD_BYTES <= MESSAGE_BYTES_MAX;
  }

  /** Returns an error message if peers reject the chain for its length. */
  static Optional<String> chainProblem(PemFiles pem, TlsFiles files) {
    // Newer JDKs also have a limit for servers alone, which takes precedence.
    int max =
        Math.max(
            CHAIN_MAX, Integer.getInteger("jdk.tls.server.maxInboundCertificateChainLength", 0));
    return pem.chain().size() <= max
        ? Optional.empty()
        : Optional.of(
            "the chain in %s has %s certificates, but the JDK accepts at most %s: keep only the certificate and its intermediates, or raise %s on all members and clients"
                .formatted(
                    CopiedFiles.describe(files.certificates()),
                    pem.chain().size(),
                    max,
                    CHAIN_PROPERTY));
  }
}
