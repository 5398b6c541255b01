package io.leasehold.store.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes of a member that trusts many CAs. */
final class HandshakeLimitsTest {

  /** The size of a filler CA's name in a handshake. */
  private static final int NAME_BYTES = 100;

  private static TlsFiles own;
  private static TlsFiles ofClient;
  private static X509Certificate filler;

  @TempDir Path directory;

  @BeforeAll
  static void issue(@TempDir Path issued) throws IOException {
    String name = "CN=filler-1000, O=" + "x".repeat(NAME_BYTES - 37);
    TestCertificates certificates =
        new TestCertificates(issued).authority("ca").authority("filler", "-dname", name);
    own = certificates.node("n1", "ca");
    ofClient = certificates.certificate("billing", "ca", "leasehold-client:test/billing");
    filler =
        PemFiles.readTrusted(certificates.together("filler"), new char[0]).getAcceptedIssuers()[0];
    assertThat(filler.getSubjectX500Principal().getEncoded()).hasSize(NAME_BYTES - Short.BYTES);
  }

  @Test
  void membersAndClientsConnectAlthoughTheNamesOfTheCasExceedAHandshakeMessage() throws Exception {
    TlsFiles files = trusting(345);
    SslContext client = new ClientTls("billing", "test", ofClient, Instant::now).context();

    try (MemberTls member = member(files)) {
      assertThat(Handshakes.complete(member.forBeingCalled(), member.forCalling()))
          .matches(engine -> engine.getSession().isValid());
      assertThat(Handshakes.complete(member.forClients(), client).getSession().getPeerPrincipal())
          .hasToString("CN=billing");
    }
  }

  @Test
  void namesThatFitAreSentSoThatACallerCanChooseItsCertificate() throws Exception {
    int count = 327; // one more would exceed 32 KiB
    PemFiles pem = PemFiles.read(ofClient);
    IssuerRecorder keys = new IssuerRecorder(pem);
    SslContext caller =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .keyManager(keys)
            .trustManager(pem.authorities())
            .build();

    try (MemberTls member = member(trusting(count))) {
      Handshakes.complete(member.forClients(), caller);
    }

    assertThat(keys.issuers).hasSize(count);
  }

  /** Returns files that trust the member's CA and filler CAs, whose signatures nobody checks. */
  private TlsFiles trusting(int count) throws IOException, CertificateException {
    StringBuilder bundle = new StringBuilder(Files.readString(own.trusted()));
    String der = new String(filler.getEncoded(), ISO_8859_1);
    for (int i = 1; i < count; i++) {
      byte[] renamed = der.replace("filler-1000", "filler-" + (1000 + i)).getBytes(ISO_8859_1);
      bundle.append(TestCertificates.pem("CERTIFICATE", renamed));
    }
    return new TlsFiles(
        own.key(), own.certificates(), Files.writeString(directory.resolve("ca.crt"), bundle));
  }

  private MemberTls member(TlsFiles files) {
    List<Member> members = List.of(new Member("n1", "127.0.0.1", 2));
    return TlsSetup.open(members, directory, files, new VirtualTime(), Clock.systemUTC());
  }

  /** Presents one certificate, and records the names of the CAs that the server has sent. */
  private static final class IssuerRecorder extends X509ExtendedKeyManager {

    private final PemFiles pem;
    private List<Principal> issuers = List.of();

    IssuerRecorder(PemFiles pem) {
      this.pem = pem;
    }

    @Override
    public String chooseEngineClientAlias(String[] types, Principal[] names, SSLEngine engine) {
      issuers = names == null ? List.of() : List.of(names);
      return "own";
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return pem.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return pem.key();
    }

    @Override
    public String[] getClientAliases(String type, Principal[] names) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] names, Socket socket) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String[] getServerAliases(String type, Principal[] names) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String chooseServerAlias(String type, Principal[] names, Socket socket) {
      throw new UnsupportedOperationException();
    }
  }
}
