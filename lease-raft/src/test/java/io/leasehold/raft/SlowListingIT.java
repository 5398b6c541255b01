package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.provider.CuttableLink;
import io.leasehold.store.FreeMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A remote client with the default timeouts, behind a link of 2 Mbit/s. */
final class SlowListingIT {

  private static final int BYTES_PER_SECOND = 250_000;

  @Test
  void listsLongLeasesThatFollowShortOnes(@TempDir Path directory) {
    int port = FreeMembers.named("clients").port();
    MemberConfig config = SingleNodeConfig.of(directory).withClientPort(port);
    List<LeaseSettings> leases =
        IntStream.range(0, 2_500)
            .mapToObj(i ->
                LeaseSettings.of("n" + (10_000 + i), "a", Duration.ofHours(1))
                    .withValue(i < 500 ? "" : "v".repeat(1_000)))
            .toList();
    try (RaftLeases member = RaftLeases.start(config.withRequestTimeout(LIMIT));
        CuttableLink link = CuttableLink.to(port);
        RemoteLeases client =
            RemoteLeases.connect(
                RemoteLeasesConfig.of(config.cluster(), "127.0.0.1:" + link.port())
                    .withoutDiscovery())) {
      assertThat(leases.stream().map(lease -> member.lease(lease).acquire()).toList())
          .allSatisfy(acquired -> assertThat(acquired).succeedsWithin(LIMIT).isEqualTo(true));
      link.limitTo(BYTES_PER_SECOND);

      List<LeaseStatus> listed = client.inspector().list().toCompletableFuture().join();

      assertThat(listed)
          .map(LeaseStatus::name)
          .isEqualTo(leases.stream().map(LeaseSettings::name).toList());
    }
  }
}
