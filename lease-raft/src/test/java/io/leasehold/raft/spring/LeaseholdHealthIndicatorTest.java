package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

final class LeaseholdHealthIndicatorTest {

  private static final StoreStatus STATUS =
      new StoreStatus(
          "n1",
          StoreStatus.Role.FOLLOWER,
          Optional.of("n2"),
          3,
          17,
          0,
          List.of(new Member("n1", "127.0.0.1", 7101), new Member("n2", "127.0.0.1", 7102)),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Map.of(),
          Optional.empty(),
          false);

  private static Health shown(NodeHealth.State state, String... reasons) {
    NodeHealth found = new NodeHealth(state, List.of(reasons), STATUS);
    return new LeaseholdHealthIndicator(
            () -> HealthReport.of(CompletableFuture.completedFuture(found)))
        .health();
  }

  @Test
  void nodeThatIsReadyIsUp() {
    Health health = shown(NodeHealth.State.READY);

    assertThat(health.getStatus()).isEqualTo(Status.UP);
    assertThat(health.getDetails())
        .containsExactly(
            entry("node", "n1"), entry("role", StoreStatus.Role.FOLLOWER), entry("leader", "n2"));
  }

  @Test
  void nodeThatServesIsUpWithItsWarnings() {
    Health health = shown(NodeHealth.State.DEGRADED, "the disk is slow", "n3 is silent");

    assertThat(health.getStatus()).isEqualTo(Status.UP);
    assertThat(health.getDetails()).containsEntry("warning", "the disk is slow; n3 is silent");
  }

  @Test
  void clientShowsItsExpiringCertificate(@TempDir Path directory) throws Exception {
    TlsFiles files =
        new TestCertificates(directory)
            .authority("ca")
            .certificate(
                "a", "ca", "leasehold-client:shop/a", "-startdate", "-9d", "-validity", "10");
    try (RemoteLeases client =
        RemoteLeases.connect(
            RemoteLeasesConfig.of("shop", FreeMembers.named("none").address()).withTls(files))) {
      assertThat(HealthReport.of(client).details().get("warning"))
          .asString()
          .contains(files.certificates() + " is valid until");
    }
  }

  @Test
  void nodeThatDoesNotServeIsDownWithTheReason() {
    Health health = shown(NodeHealth.State.NOT_SERVING, "no leader is known");

    assertThat(health.getStatus()).isEqualTo(Status.DOWN);
    assertThat(health.getDetails())
        .containsEntry("node", "n1")
        .containsEntry("needsRestart", false)
        .containsEntry("reason", "no leader is known");
  }

  @Test
  void nodeWhoseHealthCheckFailsIsDown() {
    Health health =
        new LeaseholdHealthIndicator(() ->
            HealthReport.of(CompletableFuture.failedFuture(new IllegalStateException("gone"))))
            .health();

    assertThat(health.getStatus()).isEqualTo(Status.DOWN);
  }
}
