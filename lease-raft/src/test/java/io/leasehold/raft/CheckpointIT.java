package io.leasehold.raft;

import static io.leasehold.internal.blocking.Stages.join;
import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseNotHeldException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import io.leasehold.UpgradePendingException;
import io.leasehold.internal.blocking.Stages;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.TestCertificates;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints on a real member and through its client port. */
final class CheckpointIT {

  private static Lease held(LeaseProvider provider, String name) {
    Lease lease = provider.lease(LeaseSettings.of(name, "a", Duration.ofMinutes(5)));
    assertThat(join(lease.acquire())).isTrue();
    return lease;
  }

  private static Checkpoint checkpointOf(Lease lease) {
    return lease.checkpoint(lease.fencingToken().orElseThrow());
  }

  @Test
  void aClientContinuesFromAMembersCheckpointWithinItsRights(@TempDir Path directory) {
    TestCertificates certificates = new TestCertificates(directory).authority("ca");
    int port = FreeMembers.named("clients").port();
    MeterRegistry meters = new SimpleMeterRegistry();
    MemberConfig config =
        MemberConfig.of("dev", "n1", List.of(FreeMembers.named("n1")), directory.resolve("data"))
            .withRequestTimeout(LIMIT)
            .withTls(certificates.certificate("n1", "ca", "leasehold:dev/n1"))
            .withClientPort(port)
            .withClientPrefixes(Map.of("shop", Set.of("shop/")));
    RemoteLeasesConfig remote =
        RemoteLeasesConfig.of("dev", "127.0.0.1:" + port)
            .withRequestTimeout(LIMIT)
            .withCloseTimeout(LIMIT)
            .withTls(certificates.certificate("shop", "ca", "leasehold-client:dev/shop"));
    try (RaftLeases member = RaftLeases.builder(config).meters(meters).start()) {
      Lease first = held(member, "shop/feed");
      Checkpoint former = checkpointOf(first);
      await()
          .atMost(LIMIT)
          .ignoreException(UpgradePendingException.class)
          .untilAsserted(() -> former.save("1"));
      checkpointOf(held(member, "billing/feed")).save("secret");
      join(first.release());

      try (RemoteLeases client = RemoteLeases.connect(remote)) {
        Lease second = held(client, "shop/feed");
        Checkpoint current = checkpointOf(second);
        assertThat(current.read()).map(SavedCheckpoint::text).contains("1");
        assertThatThrownBy(() -> former.save("2")).isInstanceOf(LeaseNotHeldException.class);

        Checkpoint longest = checkpointOf(held(client, "shop/" + "n".repeat(507)));
        String text = "t".repeat(LeaseLimits.CHECKPOINT_BYTES_MAX);
        Stream.generate(() -> longest.saveAsync(text)).limit(1_000).toList().forEach(Stages::join);
        longest.delete();

        assertThat(join(client.inspector().listCheckpoints("", "", 9)))
            .map(SavedCheckpoint::name)
            .containsExactly("shop/feed");
        assertThatThrownBy(() -> join(client.inspector().findCheckpoint("billing/feed")))
            .isInstanceOf(LeaseDeniedException.class);
        assertThatThrownBy(() -> join(client.inspector().deleteCheckpoint("shop/feed", "why")))
            .isInstanceOf(LeaseDeniedException.class)
            .hasMessageContaining("client-revokers");

        // Work that the close stops still holds its lease.
        second.releaseOnClose();
        client.beforeClose(() -> {
          current.save("last");
          return CompletableFuture.completedFuture(null);
        });
      }

      assertThat(former.read()).map(SavedCheckpoint::text).contains("last");
      assertThat(join(member.inspector().deleteCheckpoint("shop/feed", "why"))).isTrue();
      awaitUntil(() -> meters.get("leasehold.checkpoints").gauge().value() == 1);
    }
  }
}
