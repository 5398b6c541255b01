package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.testing.ZipFixtures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last member of a full stop has no quorum for its releases. */
final class FullStopIT {

  private static final Duration TTL = Duration.ofHours(1);
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

  @Test
  void lastMemberReleasesItsFinishedLeasesWhenItStartsAgain(@TempDir Path directory) {
    try (ServingCluster cluster = new ServingCluster(directory, config -> config)) {
      stopWithUncommittedReleases(cluster);

      MEMBERS.forEach(cluster::start);

      awaitOnlyUnfinishedLeases(cluster);
    }
  }

  /** Release 5 wrote the fixture with {@link #stopWithUncommittedReleases}. */
  @Test
  void releasesThatRelease5RecordedAreCompleted(@TempDir Path directory) throws IOException {
    ZipFixtures.unpack(FullStopIT.class, "full-stop-453f611.zip", directory);

    try (ServingCluster cluster = new ServingCluster(directory, config -> config)) {
      awaitOnlyUnfinishedLeases(cluster);
    }
  }

  static void stopWithUncommittedReleases(ServingCluster cluster) {
    RaftLeases last = cluster.member("n3");
    awaitUntil(() -> last.health().toCompletableFuture().join().serves());
    held(last, "finished").releaseOnClose();
    held(last, "working");
    assertThat(last.timedLease("timed", "a").orElseThrow().acquire(TTL))
        .succeedsWithin(LIMIT)
        .isEqualTo(true);
    cluster.stop("n1");
    cluster.stop("n2");
    // Keeps a batch in flight, so that the releases cannot reach this member's log.
    var _ = last.lease(LeaseSettings.of("late", "a", TTL)).acquire();
    cluster.stop("n3");
  }

  private static void awaitOnlyUnfinishedLeases(ServingCluster cluster) {
    await()
        .atMost(LIMIT)
        .ignoreException(CompletionException.class)
        .untilAsserted(() ->
            assertThat(cluster.member("n1").inspector().list().toCompletableFuture().join())
                .map(LeaseStatus::name)
                .containsExactly("timed", "working"));
  }

  private static Lease held(RaftLeases member, String name) {
    Lease lease = member.lease(LeaseSettings.of(name, "a", TTL));
    assertThat(lease.acquire()).succeedsWithin(LIMIT).isEqualTo(true);
    return lease;
  }
}
