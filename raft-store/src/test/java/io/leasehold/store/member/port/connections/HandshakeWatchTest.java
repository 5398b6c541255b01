package io.leasehold.store.member.port.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.PeerRefusal;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HandshakeWatchTest {

  /** JDK 25 starts the exception's message with the name of the TLS alert; JDK 17 does not. */
  @ParameterizedTest
  @ValueSource(strings = {"", "(certificate_required) "})
  void missingClientCertificateIsReportedAsACertificateProblem(String prefix) {
    SSLHandshakeException failure =
        new SSLHandshakeException(prefix + "Empty client certificate chain");

    assertThat(HandshakeWatch.kind(failure, failure)).contains(PeerRefusal.CERTIFICATE);
  }
}
