package io.leasehold.kubernetes;

import static io.leasehold.kubernetes.ApiServer.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.provider.CuttableLink;
import io.leasehold.kubernetes.ApiServer.User;
import io.leasehold.servers.Warnings;
import io.leasehold.singleton.Singleton;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rejections, network faults and other electors on a real API server. */
@EnabledIf(value = ApiServer.IS_INSTALLED, disabledReason = ApiServer.IS_MISSING)
final class KubernetesFaultsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration TTL = Duration.ofSeconds(15);

  @TempDir static Path directory;

  @AutoClose private static ApiServer server;

  @BeforeAll
  static void start() throws Exception {
    server = ApiServer.start(directory);
  }

  @Test
  void waitingLeaderElectorLeadsAfterARelease() {
    CompletableFuture<String> observed = new CompletableFuture<>();
    CompletableFuture<Boolean> leads = new CompletableFuture<>();
    LeaderElectionConfig config =
        new LeaderElectionConfigBuilder()
            .withName("shared")
            .withLock(new LeaseLock(NAMESPACE, "shared", "elector"))
            .withLeaseDuration(Duration.ofMinutes(5))
            .withRenewDeadline(Duration.ofMinutes(1))
            .withRetryPeriod(Duration.ofMillis(200))
            .withLeaderCallbacks(
                new LeaderCallbacks(() -> leads.complete(true), () -> {}, observed::complete))
            .build();
    try (KubernetesClient client = server.client(User.ADMIN);
        LeaseProvider leases = KubernetesLeases.on(client, NAMESPACE)) {
      Lease lease = hold(leases, "shared");
      CompletableFuture<?> elector = client.leaderElector().withConfig(config).build().start();
      assertThat(observed).succeedsWithin(TIMEOUT).asString().startsWith("a_");

      assertThat(lease.release()).succeedsWithin(TIMEOUT);

      assertThat(leads).succeedsWithin(TIMEOUT);
      assertThat(lease.acquire()).succeedsWithin(TIMEOUT).isEqualTo(false);
      elector.cancel(true);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "UNKNOWN, default, HTTP 401, token",
    "WITHOUT_ROLE, default, HTTP 403, cannot get",
    "READER, default, HTTP 403, cannot create",
    "ADMIN, nowhere, HTTP 404, create namespace \"nowhere\""
  })
  void rejectionIsADefiniteFailureWithItsCause(
      User user, String namespace, String code, String detail) {
    try (KubernetesClient client = server.client(user);
        LeaseProvider leases = KubernetesLeases.on(client, namespace)) {
      Lease lease = leases.lease(LeaseSettings.of("rejected", "a", TTL));

      for (Duration maxWait : new Duration[] {Duration.ZERO, Duration.ofHours(1)}) {
        assertThat(lease.acquire(maxWait))
            .failsWithin(TIMEOUT)
            .withThrowableThat()
            .havingCause()
            .isInstanceOf(LeaseUnavailableException.class)
            .withMessageContainingAll(code, detail)
            .withCauseInstanceOf(KubernetesClientException.class);
      }
    }
  }

  @Test
  void singletonLogsARejectionOnce() {
    BlockingQueue<Runnable> retries = new LinkedBlockingQueue<>();
    try (Warnings warnings = Warnings.about("forbidden-poller");
        KubernetesClient client = server.client(User.WITHOUT_ROLE);
        LeaseProvider leases = KubernetesLeases.on(client, NAMESPACE);
        Singleton singleton =
            Singleton.builder(leases, LeaseSettings.of("forbidden-poller", "a", TTL))
                .retryInterval(Duration.ofHours(1))
                .timer((pause, task) -> {
                  // The shorter pauses are the singleton's checks of its lease.
                  if (pause.compareTo(TTL) > 0) {
                    retries.add(task);
                  }
                  return () -> {};
                })
                .start(_ -> {})) {
      for (int i = 0; i < 3; i++) {
        await().atMost(TIMEOUT).until(() -> !retries.isEmpty());
        retries.remove().run();
      }

      assertThat(singleton.fencingToken()).isEmpty();
      assertThat(warnings.onlyMessage()).contains("HTTP 403");
    }
  }

  @Test
  void leaseSurvivesASilentConnection() {
    try (CuttableLink link = CuttableLink.to(server.port());
        KubernetesClient client =
            server.client(User.APPLICATION, URI.create(link.url()).getPort());
        LeaseProvider leases = KubernetesLeases.on(client, NAMESPACE)) {
      Lease lease = hold(leases, "silent");

      link.silenceOpenConnections();

      await()
          .during(lease.remaining().plusSeconds(1))
          .atMost(TTL.plus(TIMEOUT))
          .failFast("the lease was lost", () -> !lease.checkAlive())
          .until(lease::checkAlive);
      assertThat(lease.release()).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void newProviderHasToWaitToReplaceAHolderThatJustDied() {
    LeaseSettings settings =
        LeaseSettings.of("abandoned", "b", Duration.ofSeconds(5)).withAcquireRetries(1);
    try (KubernetesClient client = server.client(User.APPLICATION);
        LeaseProvider leases = KubernetesLeases.on(client, NAMESPACE)) {
      client
          .resource(
              new LeaseBuilder()
                  .withNewMetadata()
                  .withName(settings.name())
                  .endMetadata()
                  .withNewSpec()
                  .withHolderIdentity("dead")
                  .withLeaseDurationSeconds(1)
                  .endSpec()
                  .build())
          .create();
      Lease lease = leases.lease(settings);

      assertThat(lease.acquire()).succeedsWithin(TIMEOUT).isEqualTo(false);
      assertThat(lease.acquire(Duration.ofSeconds(2))).succeedsWithin(TIMEOUT).isEqualTo(true);
    }
  }

  private static Lease hold(LeaseProvider leases, String name) {
    Lease lease = leases.lease(LeaseSettings.of(name, "a", TTL));
    assertThat(lease.acquire()).succeedsWithin(TIMEOUT).isEqualTo(true);
    return lease;
  }
}
