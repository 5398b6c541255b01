package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.raft.ServingCluster.NAME;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.member.connections.RefusalLog;
import io.leasehold.store.tls.TlsSetup;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients with unusable certificates, and three real members below an intermediate CA. */
final class CertificateRenewalIT {

  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final String CLIENT = "leasehold-client:" + NAME + "/billing";

  /** A client checks its files once a minute, and warns after 30 s of failures. */
  private static final Duration WARNING_LIMIT = Duration.ofSeconds(90).plus(LIMIT);

  private static final Map<String, TlsFiles> MEMBER_FILES = new HashMap<>();

  private static TestCertificates certificates;
  private static Path root;

  @TempDir Path directory;

  @AutoClose private ServingCluster cluster;

  @BeforeAll
  static void issue(@TempDir Path shared) {
    certificates =
        new TestCertificates(shared).authority("root").authority("middle", "-signer", "root");
    root = certificates.together("root");
    for (String id : IDS) {
      Path key = certificates.certificate(id, "middle", "leasehold:" + NAME + "/" + id).key();
      MEMBER_FILES.put(id, new TlsFiles(key, certificates.together(id, "middle"), root));
    }
  }

  /** New members, because a member logs similar rejections only once a minute. */
  @BeforeEach
  void start() {
    cluster =
        new ServingCluster(directory, config -> config.withTls(MEMBER_FILES.get(config.id())));
  }

  @Test
  void badRenewalsWarnAndTheLeaseSurvivesRollingRestarts() throws IOException {
    TlsFiles first = certificates.certificate("first", "middle", CLIENT);
    TlsFiles serverOnly =
        certificates.certificate("server", "middle", CLIENT, "-ext", "eku=serverAuth");
    TlsFiles renewed = certificates.certificate("renewed", "middle", CLIENT);

    try (RemoteLeases client = connect(certificates.withIssuers(first, "middle"))) {
      Lease lease = client.lease(LeaseSettings.of("nightly", "a", Duration.ofSeconds(30)));
      assertThat(join(lease.acquire())).isTrue();
      long token = token(client);

      install(certificates.withIssuers(serverOnly, "middle"));
      awaitWarning(client, "sign it for client authentication");
      restartEachMember(client);
      assertThat(lease.checkAlive()).isTrue();

      install(renewed);
      awaitWarning(client, "append the intermediate");
      restartEachMember(client);
      assertThat(lease.checkAlive()).isTrue();

      install(certificates.withIssuers(renewed, "middle"));
      awaitUntil(() -> client.warning().isEmpty());
      restartEachMember(client);
      assertThat(lease.checkAlive()).isTrue();
      assertThat(token(client)).isEqualTo(token);
    }
  }

  @Test
  void chainThatIsTooLongIsExplainedOnBothSidesWithoutBlamingThePort() throws IOException {
    TlsFiles issued = certificates.certificate("long", "root", CLIENT);

    try (RecordedLog refusals = RecordedLog.of(RefusalLog.class);
        RemoteLeases client = connect(certificates.withChainLength(issued, 11, "root"))) {
      assertThat(awaitProblem(client, "has 11 certificates")).doesNotContain("client port");
      awaitUntil(() -> !refusals.warningsWith("a limit of the JDK").isEmpty());
      assertThat(refusals.warningsWith("a limit of the JDK"))
          .noneMatch(it -> it.contains("this port"));
    }
  }

  @Test
  void memberExplainsAClientNameThatANameConstraintForbids() throws IOException {
    certificates.uriConstrainedAuthority("narrow", "root");
    TlsFiles issued = certificates.certificate("opaque", "narrow", CLIENT);

    try (RecordedLog refusals = RecordedLog.of(RefusalLog.class);
        RemoteLeases client = connect(certificates.withIssuers(issued, "narrow"))) {
      awaitProblem(client, "rejected this client's certificate");
      awaitUntil(() -> !refusals.warningsWith("name constraints").isEmpty());
    }
  }

  private static String awaitProblem(RemoteLeases client, String text) {
    return await()
        .atMost(LIMIT)
        .until(() -> join(client.health()).problem().orElse(""), it -> it.contains(text));
  }

  private static void awaitWarning(RemoteLeases client, String text) {
    await()
        .atMost(WARNING_LIMIT)
        .untilAsserted(
            () -> assertThat(client.warning().orElse("")).contains("cannot be reloaded", text));
  }

  /** Closes each of the client's established connections, so that it needs a new handshake. */
  private void restartEachMember(RemoteLeases client) {
    for (String id : IDS) {
      cluster.stop(id);
      cluster.start(id);
      awaitUntil(() -> join(cluster.member(id).health()).serves());
      awaitUntil(() -> join(client.health()).serves());
    }
  }

  private static long token(RemoteLeases client) {
    return join(client.inspector().find("nightly")).orElseThrow().fencingToken();
  }

  private RemoteLeases connect(TlsFiles issued) throws IOException {
    return RemoteLeases.connect(
        RemoteLeasesConfig.of(NAME, cluster.seed("n1"))
            .withRequestTimeout(LIMIT)
            .withTls(install(issued)));
  }

  /** Replaces the key and the certificates together, by one rename. */
  private TlsFiles install(TlsFiles issued) throws IOException {
    Path file =
        TlsSetup.install(directory.resolve("client.pem"), issued.key(), issued.certificates());
    return new TlsFiles(file, file, root);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
