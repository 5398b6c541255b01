package io.leasehold.store.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClientTlsTest {

  @Test
  void filesAreParsedAgainOnlyAfterAChangeAndABadChangeIsIgnored(@TempDir Path directory)
      throws IOException {
    TlsFiles issued =
        new TestCertificates(directory)
            .authority("ca")
            .certificate("billing", "ca", "leasehold-client:shop/billing");
    Path trusted = Files.copy(issued.trusted(), directory.resolve("trusted.crt"));
    ClientTls tls =
        new ClientTls(
            "client",
            "shop",
            new TlsFiles(issued.key(), issued.certificates(), trusted),
            Instant::now);
    SslContext first = tls.context();
    assertThat(tls.context()).isSameAs(first);

    String authority = Files.readString(trusted);
    Files.writeString(trusted, "");
    assertThat(tls.context()).isSameAs(first);

    Files.writeString(trusted, authority + "\n");
    assertThat(tls.context()).isNotSameAs(first);
  }
}
