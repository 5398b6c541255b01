package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.provider.CuttableLink;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.testing.RecordedLog;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Error messages for expiring certificates and wrong ports, on real sockets. */
final class ConnectionProblemsIT {

  @AutoClose private final RecordedLog log = RecordedLog.of("io.leasehold.store");

  private static TestCertificates certificates;
  private static TlsFiles ofMember;
  private static TlsFiles valid;

  @TempDir Path directory;

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final List<RaftLeases> started = new ArrayList<>();
  private final int port = FreeMembers.named("clients").port();

  @BeforeAll
  static void issue(@TempDir Path issued) {
    certificates = new TestCertificates(issued).authority("ca", "-validity", "365");
    ofMember = certificates.certificate("n1", "ca", "leasehold:dev/n1", "-validity", "30");
    valid = certificates.certificate("valid", "ca", "leasehold-client:dev/billing");
  }

  @AfterEach
  void closeMembers() {
    started.forEach(RaftLeases::close);
  }

  @Test
  void clientWithAnExpiringCertificateServesAndWarnsUntilTheFileIsReplaced() throws Exception {
    TlsFiles soon = install(client("soon", "-startdate", "-27d", "-validity", "30"));
    String until = "is valid until " + read(soon).getNotAfter().toInstant();
    RaftLeases member = start(member().withTls(ofMember));
    try (RemoteLeases client =
        RemoteLeases.builder(at(port).withTls(soon).withName("c1")).meters(meters).connect()) {
      Lease lease = client.lease(LeaseSettings.of("invoices", "a", Duration.ofMinutes(1)));
      assertThat(lease.acquire().toCompletableFuture().join()).isTrue();

      assertThat(client.health().toCompletableFuture().join().serves()).isTrue();
      assertThat(client.warning().orElseThrow()).contains(soon.certificates() + " " + until);
      awaitLog("Client c1: ", soon.certificates() + " " + until);
      awaitLog("node n1: client billing is connected", until);
      assertThat(daysLeft("c1")).isEqualTo(2);
      assertThat(daysLeft("n1")).isEqualTo(29);
      assertThat(warningGauge("c1")).isOne();
      assertThat(warningGauge("n1")).isZero();
      assertThat(member.status().warning()).isEmpty();

      install(valid);
      awaitUntil(() -> client.warning().isEmpty());
      assertThat(daysLeft("c1")).isEqualTo(89);
      assertThat(warningGauge("c1")).isZero();
      assertThat(lease.checkAlive()).isTrue();
    }
  }

  @Test
  void bothSidesNameAnExpiredClientCertificateAndRenewalReconnects() throws Exception {
    TlsFiles old = install(client("old", "-startdate", "-3d", "-validity", "1"));
    String expired = " expired at " + read(old).getNotAfter().toInstant();
    start(member().withTls(ofMember));
    try (RemoteLeases client = RemoteLeases.connect(at(port).withTls(old))) {
      assertExplains(at(port).withTls(old), old.certificates() + expired);
      awaitLog("node n1 rejected", "\"URI:leasehold-client:dev/billing\"" + expired);

      install(valid);
      awaitUntil(() -> client.health().toCompletableFuture().join().serves());
    }
  }

  @Test
  void bothSidesNameAClientCertificateThatIsNotValidYet() throws Exception {
    TlsFiles early = client("early", "-startdate", "+1d");
    String notYet = " is not valid before " + read(early).getNotBefore().toInstant();
    start(member().withTls(ofMember));
    assertExplains(at(port).withTls(early), early.certificates() + notYet);
    awaitLog("node n1 rejected", "\"URI:leasehold-client:dev/billing\"" + notYet);
  }

  /** A member does not start with an expired certificate, so a bare server presents it. */
  @Test
  void clientNamesAnExpiredMemberCertificate() throws Exception {
    TlsFiles old =
        certificates.certificate(
            "n2", "ca", "leasehold:dev/n2", "-startdate", "-3d", "-validity", "1");
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
            .useTransportSecurity(old.certificates().toFile(), old.key().toFile())
            .build()
            .start();
    try {
      assertExplains(
          at(port).withTls(valid),
          "\"URI:leasehold:dev/n2\" expired at " + read(old).getNotAfter().toInstant());
    } finally {
      server.shutdownNow();
    }
  }

  /** An admin opens a connection for each request, and resumes its TLS session. */
  @Test
  void adminOfARemovedCaGetsNoFurtherBackup() throws IOException {
    Path both = certificates.authority("retired").together("ca", "retired");
    Path trusted = Files.copy(both, directory.resolve("trusted.crt"));
    TlsFiles own = certificates.certificate("ops", "retired", "leasehold-client:dev/ops");
    RaftLeases member =
        start(
            member()
                .withTls(new TlsFiles(ofMember.key(), ofMember.certificates(), trusted))
                .withClientAdmins(Set.of("ops")));
    awaitUntil(() -> member.health().toCompletableFuture().join().serves());
    ClusterAdmin admin =
        ClusterAdmin.connect(at(port).withTls(new TlsFiles(own.key(), own.certificates(), both)));
    assertThat(admin.backup(directory.resolve("before.zip"))).succeedsWithin(LIMIT);

    Files.writeString(trusted, Files.readString(ofMember.trusted()));
    awaitLog("node n1", "reloaded its TLS files");

    assertThatThrownBy(
            () -> admin.backup(directory.resolve("after.zip")).toCompletableFuture().join())
        .hasCauseInstanceOf(LeaseUnavailableException.class);
    awaitLog("node n1 rejected", "certificate is not accepted");
  }

  @Test
  void slowHandshakeIsReportedAsATimeoutOnBothSides() throws IOException {
    start(member().withTls(ofMember));
    try (CuttableLink slow = CuttableLink.to(port)) {
      slow.deafen();
      // Trigger the member's timeout with a plain socket, because a real client gives up first.
      try (Socket stalled = new Socket(InetAddress.getLoopbackAddress(), port)) {
        stalled.getOutputStream().write(new byte[] {0x16, 3, 3}); // the start of a handshake record
        RemoteLeasesConfig config =
            at(slow.port()).withTls(valid).withRequestTimeout(Duration.ofMinutes(1));
        var status = ClusterAdmin.connect(config).status().toCompletableFuture();

        assertThatThrownBy(status::join)
            .hasMessageContaining(slow.port() + ": the TLS handshake timed out after 10 s");
        awaitLog("node n1 rejected 127.0.0.1: the TLS handshake timed out after 10 s", "CPU");
      }
    }
  }

  /** The alert for a client that reaches no member relies on this. */
  @Test
  void connectedGaugeIsZeroDuringASilentPartition() {
    start(member());
    try (CuttableLink link = CuttableLink.to(port);
        RemoteLeases client =
            RemoteLeases.builder(at(link.port()).withoutDiscovery()).meters(meters).connect()) {
      Lease lease = client.lease(LeaseSettings.of("invoices", "a", Duration.ofSeconds(3)));
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> lease.acquire().toCompletableFuture().join());
      var connected = meters.get("leasehold.remote.connected").gauge();

      link.cut();
      awaitUntil(() -> !lease.checkAlive() && connected.value() == 0);
      link.mend();
      awaitUntil(() -> connected.value() == 1);
    }
  }

  @Test
  void explainsThePortsOfAPlaintextMember() {
    MemberConfig config = member();
    start(config);
    assertExplains(at(port).withTls(valid), "this port uses plaintext, but the client uses TLS");
    assertExplains(at(config.bindPort()), "this is a member's Raft port");
    assertMemberExplains(port, "its address is a client port");
    assertThat(meters.get("leasehold.certificate.expiry").gauge().value()).isNaN();
  }

  @Test
  void explainsThePortsOfATlsMember() {
    MemberConfig config = member().withTls(ofMember);
    start(config);
    assertExplains(at(port), "as a TLS port does for a plaintext client");
    assertExplains(at(config.bindPort()).withTls(valid), "Raft");
    assertMemberExplains(config.bindPort(), "both nodes use TLS or neither");
  }

  @Test
  void explainsAClosedOrSilentPort() throws IOException {
    assertExplains(at(port), "nothing listens on this port");
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      assertClientExplains(at(silent.getLocalPort()), ": timed out without a response");
    }
  }

  @Test
  void explainsAnHttpPort() throws IOException {
    try (ServerSocket http = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      new Thread(() -> respondUntilClosed(http)).start();

      assertExplains(at(http.getLocalPort()), "another protocol, such as HTTP/1.1");
      assertExplains(at(http.getLocalPort()).withTls(valid), "not its Raft or HTTP port");
      assertMemberExplains(http.getLocalPort(), "another protocol, such as HTTP/1.1");
    }
  }

  private static void respondUntilClosed(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
        var _ = socket.getInputStream().readAllBytes();
      } catch (IOException _) {
        // The client has reset the connection, or the test has ended.
      }
    }
  }

  /** Checks the message of a lease client and of an admin. */
  private static void assertExplains(RemoteLeasesConfig config, String expected) {
    assertClientExplains(config, expected);
    assertThatThrownBy(() -> ClusterAdmin.connect(config).status().toCompletableFuture().join())
        .hasMessageContaining(expected);
  }

  /** Checks the status of a new plaintext member whose peer has the given port. */
  private void assertMemberExplains(int peerPort, String expected) {
    List<Member> members =
        List.of(new Member("n1", "127.0.0.1", peerPort), FreeMembers.named("n2"));
    try (RaftLeases member =
        RaftLeases.builder(MemberConfig.of("dev", "n2", members, directory.resolve("n2")))
            .start()) {
      awaitAsserted(
          () -> assertThat(member.status().waitsFor().orElseThrow()).contains("; n1: ", expected));
    }
  }

  private static void assertClientExplains(RemoteLeasesConfig config, String expected) {
    try (RemoteLeases client =
        RemoteLeases.connect(config.withRequestTimeout(Duration.ofMillis(100)))) {
      Lease lease = client.lease(LeaseSettings.of("invoices", "a", Duration.ofMinutes(1)));
      awaitAsserted(() ->
          assertThatThrownBy(() -> lease.acquire().toCompletableFuture().join())
              .hasMessageContaining(expected)
              .hasMessageNotContainingAny(
                  "error(", "Hex dump", "unknown reason", "SSL/TLS record"));
    }
  }

  private void awaitLog(String start, String part) {
    awaitAsserted(() ->
        assertThat(log.messages()).anyMatch(line -> line.startsWith(start) && line.contains(part)));
  }

  private double warningGauge(String node) {
    return meters.get("leasehold.certificate.warning").tag("node", node).gauge().value();
  }

  private long daysLeft(String node) {
    double seconds = meters.get("leasehold.certificate.expiry").tag("node", node).gauge().value();
    return Duration.ofSeconds((long) seconds).toDays();
  }

  private MemberConfig member() {
    return MemberConfig.of("dev", "n1", List.of(FreeMembers.named("n1")), directory.resolve("n1"))
        .withEphemeralPort()
        .withClientPort(port);
  }

  private RaftLeases start(MemberConfig config) {
    RaftLeases member = RaftLeases.builder(config).meters(meters).start();
    started.add(member);
    return member;
  }

  private static RemoteLeasesConfig at(int port) {
    return RemoteLeasesConfig.of("dev", "127.0.0.1:" + port).withRequestTimeout(LIMIT);
  }

  private static TlsFiles client(String alias, String... validity) {
    return certificates.certificate(alias, "ca", "leasehold-client:dev/billing", validity);
  }

  private TlsFiles install(TlsFiles issued) throws IOException {
    return new TlsFiles(
        Files.copy(issued.key(), directory.resolve("tls.key"), REPLACE_EXISTING),
        Files.copy(issued.certificates(), directory.resolve("tls.crt"), REPLACE_EXISTING),
        issued.trusted());
  }

  private static X509Certificate read(TlsFiles files) throws Exception {
    try (InputStream in = Files.newInputStream(files.certificates())) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  @Test
  void adminGivesTheSameReasonOnceForAllAddresses() {
    String seeds =
        FreeMembers.three().stream()
            .map(member -> member.address())
            .collect(Collectors.joining(","));
    ClusterAdmin admin = ClusterAdmin.connect(RemoteLeasesConfig.of("shop", seeds));

    assertThatThrownBy(() -> admin.status().toCompletableFuture().join())
        .message()
        .contains(seeds.split(","))
        .containsOnlyOnce("nothing listens on this port");
  }
}
