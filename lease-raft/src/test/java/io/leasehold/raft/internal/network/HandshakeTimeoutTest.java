package io.leasehold.raft.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HandshakeTimeoutTest {

  @Test
  void connectionClosedAfterTheHandshakeTimeLimitIsExplainedAsATimeout(@TempDir Path directory)
      throws IOException {
    TlsFiles files =
        new TestCertificates(directory)
            .authority("ca")
            .certificate("a", "ca", "leasehold-client:shop/a");
    Optional<ClientTls> tls = Optional.of(new ClientTls("a", "shop", files, Instant::now));
    Duration limit = Duration.ofSeconds(10);

    for (Status closed :
        List.of(
            Status.UNAVAILABLE.withDescription("Network closed for unknown reason"),
            Status.UNAVAILABLE.withCause(
                new SSLException("Received close_notify during handshake")))) {
      assertThat(ConnectFailures.explain(closed, false, tls, limit))
          .startsWith("the TLS handshake timed out after 10 s")
          .doesNotContain("port");
      assertThat(
              List.of(
                  ConnectFailures.explain(closed, false, tls, limit.minusMillis(1)),
                  ConnectFailures.explain(closed, true, tls, limit),
                  ConnectFailures.explain(closed, false, Optional.empty(), limit)))
          .noneMatch(text -> text.contains("timed out"));
    }
  }
}
