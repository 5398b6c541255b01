package io.leasehold.store;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.leasehold.internal.provider.CuttableLink;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.testing.RecordedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Clusters whose members use TLS. */
@Execution(ExecutionMode.CONCURRENT)
final class TlsIT {

  @TempDir static Path certificateFolder;
  private static TestCertificates certificates;
  private static final Map<String, TlsFiles> FILES = new TreeMap<>();

  @TempDir Path root;

  @BeforeAll
  static void makeCertificates() {
    certificates = new TestCertificates(certificateFolder).authority("ca");
    for (String id : List.of("n1", "n2", "n3", "n4")) {
      FILES.put(id, certificates.node(id, "ca"));
    }
  }

  private static TlsFiles files(Map<String, TlsFiles> all, String id) {
    return Objects.requireNonNull(all.get(id), id);
  }

  private static long refusals(StoreNode node) {
    return Stream.of(PeerRefusal.values()).mapToLong(node::refused).sum();
  }

  private static StoreConfig withTls(StoreConfig config) {
    return config.withTls(files(FILES, config.nodeId()));
  }

  @Test
  void tlsClusterSurvivesAFailoverWithoutRejectingAMember() {
    try (StoreCluster cluster = StoreCluster.start(root, TlsIT::withTls)) {
      StoreCluster.Client client = new StoreCluster.Client(1);
      client.open(cluster.follower(), Duration.ofMinutes(1));
      String former = cluster.leader().node();
      cluster.stop(former);

      BatchReply reply = client.call(cluster.leader());
      cluster.start(former);
      cluster.awaitSameIndex(cluster.node(former), cluster.leader());

      assertThat(reply.status()).isEqualTo(BatchReply.Status.APPLIED);
      assertThat(cluster.nodes()).allSatisfy(node -> assertThat(refusals(node)).isZero());
    }
  }

  @Test
  void unlistedNodeCanBeAddedAndCanRemoveAMember() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root, TlsIT::withTls)) {
      new StoreCluster.Client(1).open(cluster.leader(), Duration.ofMinutes(1));
      Member added = FreeMembers.named("n4");
      List<Member> all = new ArrayList<>(cluster.members());
      all.add(added);
      StoreConfig config = withTls(StoreConfig.of("test", "n4", all, root.resolve("n4")));
      try (StoreNode fourth = StoreNode.start(config)) {
        StoreNode follower = cluster.follower();

        StoreCluster.get(follower.addMember(added), Duration.ofSeconds(20));
        cluster.awaitSameIndex(fourth, cluster.leader());
        StoreCluster.get(fourth.removeMember(follower.node()), Duration.ofSeconds(20));

        assertThat(fourth.status().members()).contains(added).hasSize(3);
      }
    }
  }

  /**
   * The peers' responses stop the node's Raft server, which could be mistaken for a disk failure.
   */
  @Test
  void memberRemovedWhileDownReportsItsRemoval() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root, TlsIT::withTls)) {
      new StoreCluster.Client(1).open(cluster.leader(), Duration.ofMinutes(1));
      String id = cluster.follower().node();
      cluster.stop(id);
      StoreCluster.get(cluster.leader().removeMember(id), Duration.ofSeconds(20));

      StoreNode former = cluster.start(id);

      awaitUntil("the removed member has stopped", () -> former.status().failure().isPresent());
      assertThat(former.status().failure().orElseThrow()).contains("was removed from its cluster");
    }
  }

  @Test
  void aCertificateIsRenewedWithoutARestart() throws Exception {
    certificates.authority("newca");
    Path trusted = certificates.together("ca", "newca");
    Map<String, TlsFiles> own = new TreeMap<>();
    for (String id : List.of("n1", "n2", "n3")) {
      own.put(
          id, copy(files(FILES, id), Files.createDirectory(root.resolve("tls-" + id)), trusted));
    }
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withTls(files(own, config.nodeId())))) {
      StoreCluster.Client client = new StoreCluster.Client(1);
      client.open(cluster.leader(), Duration.ofMinutes(1));
      assertThat(issuer(cluster.member("n1"))).isEqualTo("CN=ca");

      copy(certificates.node("n1", "newca"), root.resolve("tls-n1"), trusted);

      awaitUntil(
          "the new certificate is presented",
          () -> issuer(cluster.member("n1")).equals("CN=newca"));
      cluster.stop("n2");
      cluster.start("n2"); // reconnects to n1
      cluster.awaitSameIndex(cluster.node("n2"), cluster.leader());
      assertThat(client.call(cluster.node("n2")).status()).isEqualTo(BatchReply.Status.APPLIED);
      assertThat(refusals(cluster.node("n2"))).isZero();
    }
  }

  /** Both members keep running, so Ratis could resume its sessions in either direction. */
  @Test
  void ratisDoesNotReconnectToAMemberOfARemovedCa() throws Exception {
    Path both = certificates.authority("retired").together("ca", "retired");
    Path trusted = Files.copy(both, root.resolve("trusted.crt"));
    Path secondTls = Files.createDirectory(root.resolve("tls"));
    TlsFiles ofFirst = copy(certificates.node("first", "ca"), root, trusted);
    TlsFiles ofSecond = copy(certificates.node("n2", "retired"), secondTls, both);
    int firstPort = FreeMembers.named("first").port();
    int secondPort = FreeMembers.named("n2").port();
    try (RecordedLog log = RecordedLog.of("io.leasehold.store.tls");
        CuttableLink toFirst = CuttableLink.to(firstPort);
        CuttableLink toSecond = CuttableLink.to(secondPort)) {
      List<Member> members =
          List.of(
              new Member("first", "127.0.0.1", toFirst.port()),
              new Member("n2", "127.0.0.1", toSecond.port()));
      try (StoreNode first = start("first", members, firstPort, ofFirst);
          StoreNode second = start("n2", members, secondPort, ofSecond)) {
        StoreCluster.Client client = new StoreCluster.Client(1);
        client.open(first, Duration.ofMinutes(1));
        awaitUntil(() -> healthyVoters(first).contains("n2"));
        Files.writeString(trusted, Files.readString(files(FILES, "n1").trusted()));
        await().until(() -> log.messages().toString().contains("node first reloaded"));
        assertThat(client.call(second).status())
            .as("on established connections")
            .isEqualTo(BatchReply.Status.APPLIED);

        assertThat(healthyVoters(first)).as("for the failure tolerance").doesNotContain("n2");

        toFirst.closeOpenConnections();
        toSecond.closeOpenConnections();

        await("no leader")
            .during(Duration.ofSeconds(3))
            .atMost(StoreCluster.LIMIT)
            .until(() -> first.status().leader().isEmpty());
      }
    }
  }

  private static List<String> healthyVoters(StoreNode node) {
    AdminRequest request =
        AdminRequest.newBuilder().setReport(AdminRequest.Empty.getDefaultInstance()).build();
    return node.adminEndpoint().call(request).join().getReport().getQuorum().getHealthyList();
  }

  private StoreNode start(String id, List<Member> members, int port, TlsFiles files) {
    return StoreNode.start(
        StoreConfig.of("test", id, members, root.resolve(id)).withBindPort(port).withTls(files));
  }

  @Test
  void certificateThatExpiresSoonCausesAWarning() {
    TlsFiles soon =
        certificates.certificate(
            "soon", "ca", "leasehold:test/n1", "-startdate", "-9d", "-validity", "10");
    Member member = FreeMembers.named("n1");
    StoreConfig config = StoreConfig.of("test", "n1", List.of(member), root.resolve("n1"));
    try (StoreNode node = SingleNodes.start(config.withTls(soon))) {
      assertThat(node.status().warning())
          .hasValueSatisfying(
              warning -> assertThat(warning).contains("is valid until").endsWith("renew it"));
      assertThat(node.hasCertificateWarning()).isTrue();
    }
  }

  @Test
  void nodeAtAnotherMembersAddressIsRejected() {
    List<Member> members = FreeMembers.three().subList(0, 2);
    Member misplaced = new Member("n3", "127.0.0.1", members.get(1).port());
    try (StoreNode other =
            StoreNode.start(
                withTls(StoreConfig.of("test", "n3", List.of(misplaced), root.resolve("n3"))));
        StoreNode node =
            StoreNode.start(withTls(StoreConfig.of("test", "n1", members, root.resolve("n1"))))) {
      awaitUntil(
          "the certificate of n3 is refused where n2 is expected",
          () -> node.refused(PeerRefusal.CERTIFICATE) > 0);
      assertThat(other.refused(PeerRefusal.CERTIFICATE)).isZero();
    }
  }

  @Test
  void unreadableCertificateFileKeepsTheOldCertificateInUse() throws Exception {
    TlsFiles own =
        copy(
            files(FILES, "n1"),
            Files.createDirectory(root.resolve("tls")),
            files(FILES, "n1").trusted());
    Member member = FreeMembers.named("n1");
    StoreConfig config =
        StoreConfig.of("test", "n1", List.of(member), root.resolve("n1")).withTls(own);
    try (StoreNode node = SingleNodes.start(config)) {
      Files.writeString(own.certificates(), "half of it");
      new StoreCluster.Client(1).open(node, Duration.ofMinutes(1));

      assertThat(issuer(member)).isEqualTo("CN=ca");
    }
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void certificateReplacedByANamedPipeBlocksNeitherRequestsNorReloads() throws Exception {
    certificates.authority("later");
    Path trusted = certificates.together("ca", "later");
    TlsFiles own = copy(files(FILES, "n1"), Files.createDirectory(root.resolve("tls")), trusted);
    Member member = FreeMembers.named("n1");
    StoreConfig config =
        StoreConfig.of("test", "n1", List.of(member), root.resolve("n1")).withTls(own);
    try (StoreNode node = SingleNodes.start(config)) {
      Path pipe = root.resolve("pipe");
      assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
      Files.move(pipe, own.certificates(), StandardCopyOption.REPLACE_EXISTING);
      StoreCluster.Client client = new StoreCluster.Client(1);
      client.open(node, Duration.ofMinutes(1));

      await("requests that depend on the node's timer still complete")
          .during(Duration.ofSeconds(1))
          .atMost(StoreCluster.LIMIT)
          .until(() -> client.call(node).status() == BatchReply.Status.APPLIED);
      copy(
          certificates.node("n1", "later"),
          Files.createDirectory(root.resolve("new")),
          own.trusted());
      Files.move(
          root.resolve("new").resolve("node.key"), own.key(), StandardCopyOption.REPLACE_EXISTING);
      Files.move(
          root.resolve("new").resolve("node.crt"),
          own.certificates(),
          StandardCopyOption.REPLACE_EXISTING);

      awaitUntil("the next file is read", () -> issuer(member).equals("CN=later"));
    }
  }

  @Test
  void certificateOfAnotherNodeFailsTheStart() {
    Member member = FreeMembers.named("n1");
    StoreConfig config = StoreConfig.of("test", "n1", List.of(member), root.resolve("n1"));

    assertThatExceptionOfType(StoreStartException.class)
        .isThrownBy(() -> StoreNode.start(config.withTls(files(FILES, "n2"))))
        .withMessageContaining("node n1 cannot set up TLS")
        .withMessageContaining("needs the subject alternative name URI:leasehold:test/n1");
  }

  @Test
  void untrustedCertificateFailsTheStart() {
    certificates.authority("foreign");
    Member member = FreeMembers.named("n1");
    TlsFiles own = files(FILES, "n1");
    TlsFiles files = new TlsFiles(own.key(), own.certificates(), certificates.together("foreign"));
    StoreConfig config = StoreConfig.of("test", "n1", List.of(member), root.resolve("n1"));

    assertThatExceptionOfType(StoreStartException.class)
        .isThrownBy(() -> StoreNode.start(config.withTls(files)))
        .withMessageContaining("node n1 cannot set up TLS")
        .withMessageContaining("would be rejected by members that trust");
  }

  @Test
  void missingOrMismatchedKeyFailsTheStart() {
    Member member = FreeMembers.named("n1");
    TlsFiles files = files(FILES, "n1");
    Path none = root.resolve("none.pem");
    StoreConfig config = StoreConfig.of("test", "n1", List.of(member), root.resolve("n1"));

    assertThatExceptionOfType(StoreStartException.class)
        .isThrownBy(() ->
            StoreNode.start(
                config.withTls(new TlsFiles(none, files.certificates(), files.trusted()))))
        .withMessageContaining("there is no file " + none);
    assertThatExceptionOfType(StoreStartException.class)
        .isThrownBy(() ->
            StoreNode.start(
                config.withTls(
                    new TlsFiles(files.certificates(), files.certificates(), files.trusted()))))
        .withMessageContaining("openssl pkcs8 -topk8 -nocrypt");
    assertThatExceptionOfType(StoreStartException.class)
        .isThrownBy(() ->
            StoreNode.start(
                config.withTls(
                    new TlsFiles(files(FILES, "n2").key(), files.certificates(), files.trusted()))))
        .withMessageContaining("does not match the certificate");
  }

  private static TlsFiles copy(TlsFiles files, Path folder, Path trusted) throws Exception {
    Path key = folder.resolve("node.key");
    Path chain = folder.resolve("node.crt");
    Files.copy(files.key(), key, StandardCopyOption.REPLACE_EXISTING);
    Files.copy(files.certificates(), chain, StandardCopyOption.REPLACE_EXISTING);
    return new TlsFiles(key, chain, trusted);
  }

  /** Returns the issuer of the certificate that a member presents. */
  private static String issuer(Member member) throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, new TrustManager[] {new AcceptAnyServer()}, new SecureRandom());
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(member.host(), member.port())) {
      socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(5));
      socket.startHandshake();
      X509Certificate presented = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return presented.getIssuerX500Principal().getName();
    }
  }

  private static final class AcceptAnyServer implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
