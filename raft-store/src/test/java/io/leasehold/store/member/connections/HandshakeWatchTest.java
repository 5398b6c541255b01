package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.PeerRefusal;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

final class HandshakeWatchTest {

  @Test
  void missingClientCertificateIsReportedAsACertificateProblem() {
    SSLHandshakeException failure =
        new SSLHandshakeException("(certificate_required) Empty client certificate chain");

    assertThat(HandshakeWatch.kind(failure, failure)).contains(PeerRefusal.CERTIFICATE);
  }
}
