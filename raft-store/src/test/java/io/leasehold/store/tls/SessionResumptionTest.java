package io.leasehold.store.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.Member;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * In-memory handshakes with a plain JDK peer, which resumes whenever it can. The JDK validates
 * against the system clock, so the tests that set the time observe whether the handshake was full.
 */
final class SessionResumptionTest {

  private static final String NODE = "resumption-test";

  /** The side under test. */
  enum Side {
    RAFT_PORT,
    CLIENT_PORT,
    CALLING_MEMBER,
    REMOTE_CLIENT
  }

  private static TestCertificates certificates;
  private static TlsFiles own;
  private static TlsFiles ownRenewed;
  private static List<TlsFiles> ofMember;
  private static List<TlsFiles> ofClient;

  @TempDir Path directory;

  @AutoClose private final RecordedLog log = RecordedLog.of("io.leasehold.store.tls");
  private final AdvancedTlsX509KeyManager peerKeys = new AdvancedTlsX509KeyManager();
  private volatile Instant now = Instant.now();
  private final InstantSource wallClock = () -> now;
  @AutoClose private @Nullable MemberTls member;
  private Supplier<SslContext> local;
  private SslContext peer;
  private int fullHandshakes;

  /**
   * A peer's first certificate comes from the old CA's intermediate, and its second from the CA.
   */
  @BeforeAll
  static void issue(@TempDir Path issued) {
    certificates =
        new TestCertificates(issued)
            .authority("ca")
            .authority("old")
            .authority("middle", "-signer", "old", "-validity", "20")
            .authority("unused", "-startdate", "-3d", "-validity", "1");
    own = certificates.node(NODE, "ca");
    ownRenewed = certificates.certificate("renewed", "ca", "leasehold:test/" + NODE);
    ofMember = issueTwo("member", "leasehold:test/n2");
    ofClient = issueTwo("client", "leasehold-client:test/admin");
  }

  private static List<TlsFiles> issueTwo(String alias, String uri) {
    TlsFiles first = certificates.certificate(alias, "middle", uri);
    return List.of(
        new TlsFiles(first.key(), certificates.together(alias, "middle", "unused"), own.trusted()),
        certificates.certificate(alias + "2", "ca", uri, "-validity", "30"));
  }

  @ParameterizedTest
  @EnumSource
  void peerOfARemovedCaIsRejectedUntilItHasRenewed(Side side) throws IOException {
    connectAndResume(side);

    reload("trusted", own.trusted());

    assertThatThrownBy(this::connect).hasCauseInstanceOf(CertificateException.class);
    assertThatThrownBy(this::connect).hasCauseInstanceOf(CertificateException.class);
    X509Certificate renewed = present(side, 1);
    assertThat(connect().getSession().getPeerCertificates()).containsExactly(renewed);
  }

  @ParameterizedTest
  @EnumSource
  void renewedPeerWithAnOldSessionConnectsAtItsFirstAttempt(Side side) throws IOException {
    connectAndResume(side);
    X509Certificate renewed = present(side, 1);

    reload("trusted", own.trusted());

    assertThat(connect().getSession().getPeerCertificates()).containsExactly(renewed);
  }

  @ParameterizedTest
  @EnumSource
  void resumptionEndsWhenThePeersCertificateOrIntermediateExpires(Side side) throws IOException {
    connectAndResume(side);
    now = PemFiles.read(ofMember.getFirst()).chain().get(1).getNotAfter().toInstant();
    assertThat(resumes()).isTrue();
    X509Certificate renewed = present(side, 1);
    now = now.plusMillis(1);
    assertThat(resumes()).isFalse();

    now = renewed.getNotAfter().toInstant();
    assertThat(resumes()).isTrue();
    now = now.plusMillis(1);
    assertThat(resumes()).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void sessionIsNotResumedBeforeTheCertificateIsValid(Side side) throws IOException {
    connectAndResume(side);

    now = now.minus(Duration.ofDays(1));

    assertThat(resumes()).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void ownRenewedCertificateIsPresentedOnTheNextConnection(Side side) throws IOException {
    connectAndResume(side);

    reload("own", ownRenewed.key(), ownRenewed.certificates());

    assertThat(connect().getSession().getLocalCertificates())
        .containsExactly(PemFiles.read(ownRenewed).chain().getFirst());
    assertThat(resumes()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void tls12IsRejected(Side side) throws IOException {
    connectAndResume(side);

    peer = newPeer("TLSv1.2");

    assertThatThrownBy(this::connect).isInstanceOf(SSLException.class).hasMessageContaining("TLS");
  }

  private void connectAndResume(Side side) throws IOException {
    Path identity = TlsSetup.install(directory.resolve("own"), own.key(), own.certificates());
    TlsFiles files =
        new TlsFiles(
            identity,
            identity,
            TlsSetup.install(directory.resolve("trusted"), certificates.together("ca", "old")));
    local =
        switch (side) {
          case RAFT_PORT -> kept(startMember(files).forBeingCalled());
          case CLIENT_PORT -> kept(startMember(files).forClients());
          case CALLING_MEMBER -> kept(startMember(files).forCalling());
          case REMOTE_CLIENT -> new ClientTls(NODE, "test", files, wallClock)::context;
        };
    peer = newPeer("TLSv1.3");
    present(side, 0);
    assertThat(List.of(resumes(), resumes(), resumes())).containsExactly(false, true, true);
  }

  /**
   * Always supplies the same context, because a member's ports and channels fetch theirs only once.
   */
  private static Supplier<SslContext> kept(SslContext context) {
    return () -> context;
  }

  private MemberTls startMember(TlsFiles files) {
    List<Member> members =
        List.of(new Member(NODE, "127.0.0.1", 1), new Member("n2", "127.0.0.1", 2));
    member = TlsSetup.open(members, directory, files, new VirtualTime(), wallClock);
    member.start();
    return member;
  }

  private SslContext newPeer(String protocol) throws IOException {
    EngineTrust counting =
        new EngineTrust(PemFiles.read(own)::authorities) {
          @Override
          public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
            fullHandshakes++;
          }

          @Override
          public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
            fullHandshakes++;
          }
        };
    SslContextBuilder builder =
        local.get().isClient()
            ? SslContextBuilder.forServer(peerKeys).clientAuth(ClientAuth.REQUIRE)
            : SslContextBuilder.forClient().keyManager(peerKeys);
    return builder.trustManager(counting).sslProvider(SslProvider.JDK).protocols(protocol).build();
  }

  /** Gives the peer its first or second certificate. The peer keeps its sessions. */
  private X509Certificate present(Side side, int index) throws IOException {
    PemFiles pem = PemFiles.read((side == Side.CLIENT_PORT ? ofClient : ofMember).get(index));
    peerKeys.updateIdentityCredentials(pem.chain().toArray(X509Certificate[]::new), pem.key());
    return pem.chain().getFirst();
  }

  private void reload(String name, Path... parts) throws IOException {
    TlsSetup.install(directory.resolve(name), parts);
    if (member != null) {
      await().until(() -> log.messages().toString().contains(NODE + " reloaded its TLS files"));
    }
  }

  private boolean resumes() throws SSLException {
    int before = fullHandshakes;
    connect();
    return fullHandshakes == before;
  }

  private SSLEngine connect() throws SSLException {
    return Handshakes.complete(local.get(), peer);
  }
}
