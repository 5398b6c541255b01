package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.raft.ServingCluster.NAME;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.provider.CuttableLink;
import io.leasehold.partition.Partitions;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.testing.RecordedLog;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Remote clients of three real members: failover, integrations and configuration errors. */
@Isolated("checks that the timer thread of all clients ends")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RemoteLeasesIT {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final int LEASES_MAX = 3;

  @AutoClose private static ServingCluster cluster;

  private final List<RemoteLeases> clients = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new ServingCluster(directory, config -> config.withClientMaxLeases(LEASES_MAX));
  }

  @AfterEach
  void closeClients() {
    clients.forEach(RemoteLeases::close);
  }

  private static RemoteLeasesConfig via(String member) {
    return RemoteLeasesConfig.of(NAME, cluster.seed(member)).withRequestTimeout(LIMIT);
  }

  private RemoteLeases connect(RemoteLeasesConfig config) {
    RemoteLeases client = RemoteLeases.connect(config);
    clients.add(client);
    return client;
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static Lease held(RemoteLeases client, String name) {
    Lease lease = client.lease(LeaseSettings.of(name, "a", TTL));
    assertThat(join(lease.acquire())).isTrue();
    return lease;
  }

  private static void awaitOtherMemberThan(String member, RemoteLeases client) {
    await()
        .atMost(LIMIT)
        .until(
            () -> join(client.health()),
            health -> health.serves() && !health.member().orElse(member).equals(member));
  }

  private void assertUnavailable(RemoteLeasesConfig config, String... parts) {
    try (RemoteLeases client =
        RemoteLeases.connect(config.withRequestTimeout(Duration.ofMillis(100)))) {
      awaitAsserted(() ->
          assertThatThrownBy(() -> held(client, "unavailable"))
              .hasCauseInstanceOf(LeaseUnavailableException.class)
              .hasMessageContainingAll(parts));
      assertThat(join(client.health()).problem().orElseThrow()).contains(parts);
    }
  }

  @Test
  void leaseAndWatchSurviveTheLossOfTheLeaderThatWasTheOnlySeed() {
    String leader = cluster.leader();
    RemoteLeases client = connect(via(leader));
    Lease lease = held(client, "failover");
    List<LeaseEvent.Kind> seen = new CopyOnWriteArrayList<>();
    var _ = client.inspector().watch("watched", event -> seen.add(event.kind()));
    awaitUntil(() -> seen.size() == 1);

    cluster.stop(leader);
    awaitOtherMemberThan(leader, client);
    cluster.start(leader);

    assertThat(lease.checkAlive()).isTrue();
    awaitUntil(() -> seen.size() > 1);
    held(connect(via(leader)), "watched");
    awaitUntil(() -> seen.contains(LeaseEvent.Kind.GRANTED));
  }

  @Test
  void waitsForItsOwnClusterAndFollowsItWhenItIsRecreated(@TempDir Path directory) {
    int ownPort = FreeMembers.named("own").port();
    int otherPort = FreeMembers.named("other").port();
    MemberConfig own = singleNode(directory.resolve("own"), ownPort);
    RaftLeases member = RaftLeases.start(own);
    RemoteLeases client =
        connect(
            RemoteLeasesConfig.of("dev", "127.0.0.1:%d,127.0.0.1:%d".formatted(ownPort, otherPort))
                .withCloseTimeout(Duration.ZERO)
                .withRequestTimeout(LIMIT));
    Lease lease = client.lease(LeaseSettings.of("nightly", "a", Duration.ofHours(1)));
    try {
      assertThat(join(lease.acquire())).isTrue();
    } finally {
      member.close();
    }

    try (RaftLeases other = RaftLeases.start(singleNode(directory.resolve("other"), otherPort))) {
      awaitUntil(() -> join(client.health()).problem().orElse("").contains("another cluster"));
      assertThat(lease.checkAlive()).isTrue();

      try (RaftLeases recreated = RaftLeases.start(singleNode(directory.resolve("new"), ownPort))) {
        awaitUntil(() -> !lease.checkAlive());
        held(client, "nightly");
        assertThat(join(recreated.inspector().find("nightly"))).isPresent();
        assertThat(join(other.inspector().find("nightly"))).isEmpty();
      }
    }
  }

  private static MemberConfig singleNode(Path directory, int clientPort) {
    return SingleNodeConfig.of(directory).withClientPort(clientPort);
  }

  @Test
  void replacesASilentConnectionToTheSameAddress() {
    try (CuttableLink link = CuttableLink.to(cluster.clientPorts().iterator().next());
        RemoteLeases client =
            RemoteLeases.connect(
                RemoteLeasesConfig.of(NAME, link.url().replace("http://", ""))
                    .withoutDiscovery())) {
      Lease lease = held(client, "before");
      link.silenceOpenConnections();

      held(client, "after");

      assertThat(lease.checkAlive()).isTrue();
    }
  }

  @Test
  @Order(Integer.MAX_VALUE) // runs last, because it changes the membership
  void leavesARemovedMemberAndFollowsTheLeadershipToANewOneWhenBusy() {
    String removed = cluster.follower();
    RemoteLeases client = connect(via(removed));
    Lease lease = held(client, "membership");

    cluster.add("n4");
    join(cluster.member("n4").admin().removeMember(removed));
    awaitOtherMemberThan(removed, client);
    awaitUntil(() -> join(cluster.member("n4").admin().transferLeadership("n4")));

    await()
        .pollInterval(Duration.ofMillis(1))
        .atMost(LIMIT)
        .until(() -> join(client.health()).member().equals(Optional.of("n4")));
    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void aSingletonMovesWhenItsClientCloses() {
    List<Long> tokens = new CopyOnWriteArrayList<>();
    for (String member : List.of("n1", "n2")) {
      var _ =
          Singleton.builder(
                  connect(via(member)), LeaseSettings.of("poller", member, Duration.ofHours(1)))
              .start(context -> {
                tokens.add(context.fencingToken());
                new CountDownLatch(1).await();
              });
      awaitUntil(() -> tokens.size() == 1);
    }

    clients.getFirst().close();

    awaitUntil(() -> tokens.size() == 2);
    assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
  }

  @Test
  void shedLockOutlivesItsClientForLockAtLeastFor() {
    LeaseSettings template = LeaseSettings.of("template", "app", TTL);
    LockConfiguration job =
        new LockConfiguration(
            ClockProvider.now(), "job", Duration.ofHours(1), Duration.ofMinutes(10));
    try (RemoteLeases client = connect(via("n1"));
        LeaseLockProvider locks = new LeaseLockProvider(client, template)) {
      locks.lock(job).orElseThrow().unlock();
    }

    RemoteLeases other = connect(via("n2"));
    try (LeaseLockProvider locks = new LeaseLockProvider(other, template)) {
      assertThat(locks.lock(job)).isEmpty();
    }
    assertThat(join(other.inspector().find("job")).orElseThrow().remaining().toMinutes())
        .isBetween(8L, 10L);
  }

  @Test
  void aMissingRightOrALimitFailsOnlyThatCall() {
    RemoteLeases client = connect(via("n1"));
    List<Lease> leases =
        IntStream.range(0, LEASES_MAX).mapToObj(i -> held(client, "limit-" + i)).toList();
    long token = join(client.inspector().find("limit-0")).orElseThrow().fencingToken();

    assertThatThrownBy(() -> held(client, "too-many"))
        .hasCauseInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("client-max-leases");
    assertThatThrownBy(() -> join(client.inspector().revoke("limit-0", token, "test")))
        .hasCauseInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("revokers");
    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void partitionWorkerAtItsLeaseLimitNamesTheSettingAndASecondTakesTheRest() {
    int count = 2 * (LEASES_MAX - 1); // each worker also holds its own lease
    LeaseSettings settings = LeaseSettings.of("limited", "a", TTL);
    Supplier<Partitions> join =
        () ->
            Partitions.builder(connect(via("n1")), settings, count)
                .start(context -> context.sleep(ChronoUnit.FOREVER.getDuration()));
    try (RecordedLog log = RecordedLog.of(Partitions.class);
        Partitions first = join.get()) {
      awaitUntil(() -> !log.linesWith("client-max-leases").isEmpty());

      try (Partitions second = join.get()) {
        awaitUntil(() -> first.owned().size() + second.owned().size() == count);
      }
    }
  }

  @Test
  void explainsAWrongClusterOrPort() throws IOException {
    assertUnavailable(RemoteLeasesConfig.of("other", cluster.seed("n1")), "other", NAME);
    assertUnavailable(
        RemoteLeasesConfig.of(NAME, FreeMembers.named("none").address()),
        "check that the member is running");
    assertUnavailable(
        RemoteLeasesConfig.of(NAME, cluster.member("n1").status().members().getFirst().address()),
        "not its Raft or HTTP port");
    HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    http.start();
    try {
      assertUnavailable(
          RemoteLeasesConfig.of(NAME, "127.0.0.1:" + http.getAddress().getPort()),
          "not its Raft or HTTP port");
    } finally {
      http.stop(0);
    }
  }

  @Test
  void plaintextBeyondLoopbackRequiresInsecureNetwork() {
    // The wildcard address is not a loopback address, but leads to this test's own member.
    RemoteLeasesConfig config =
        RemoteLeasesConfig.of(NAME, cluster.seed("n1").replace("127.0.0.1", "0.0.0.0"));

    assertUnavailable(config, "tls.key", "insecure-network");
  }

  @Test
  void usesMutualTlsAndExplainsMismatches(@TempDir Path directory) {
    TestCertificates certificates = new TestCertificates(directory).authority("ca");
    TlsFiles member = certificates.certificate("n1", "ca", "leasehold:dev/n1");
    TlsFiles billing = certificates.certificate("billing", "ca", "leasehold-client:dev/billing");
    int port = FreeMembers.named("tls").port();
    RemoteLeasesConfig config =
        RemoteLeasesConfig.of("dev", "localhost:" + port).withName("c1").withRequestTimeout(LIMIT);

    try (RaftLeases node =
            RaftLeases.start(singleNode(directory.resolve("data"), port).withTls(member));
        RemoteLeases client = RemoteLeases.connect(config.withTls(billing))) {
      held(client, "tls");

      assertThat(join(node.inspector().find("tls")).orElseThrow().node()).isEqualTo("billing/c1");
      assertUnavailable(config, "give the client TLS files");
      assertUnavailable(config.withTls(member), "rejected this client's certificate");
      assertUnavailable(
          RemoteLeasesConfig.of("other", "localhost:" + port).withTls(billing), "dev");
      assertUnavailable(via("n1").withTls(billing), "uses TLS");
    }
    TlsFiles missing =
        new TlsFiles(directory.resolve("missing.key"), billing.certificates(), billing.trusted());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> connect(config.withTls(missing)))
        .withMessageContaining("missing.key");
  }

  @Test
  void closeRemovesTheMetersAndThreads() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (RemoteLeases client =
        RemoteLeases.builder(via("n1").withName("measured")).meters(registry).connect()) {
      held(client, "measured");

      assertThat(registry.get("leasehold.remote.connected").tag("node", "measured").gauge().value())
          .isOne();
      assertThat(registry.get("leasehold.remote.connects").functionCounter().count()).isPositive();
      // Capture a callback thread while it runs, because a client's threads end when idle.
      CompletableFuture<Thread> callback = new CompletableFuture<>();
      var _ = client.inspector().watch("measured", _ -> callback.complete(Thread.currentThread()));
      assertThat(callback)
          .succeedsWithin(LIMIT)
          .matches(thread -> thread.isDaemon() && thread.getName().contains("measured"));
      assertThat(threadsOf("measured")).allMatch(Thread::isDaemon);
      assertThat(threadsOf("lease-remote-timer")).isNotEmpty().allMatch(Thread::isDaemon);
    }

    assertThat(registry.getMeters()).isEmpty();
    awaitUntil(() -> threadsOf("measured").isEmpty());
    awaitUntil(() -> threadsOf("lease-remote-timer").isEmpty());
  }

  private static List<Thread> threadsOf(String client) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().contains(client))
        .toList();
  }
}
