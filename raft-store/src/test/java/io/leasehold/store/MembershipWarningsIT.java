package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.awaitWaiting;
import static io.leasehold.testing.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.membership.Membership;
import io.leasehold.store.member.membership.Watchdog;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members have unique names, because concurrent tests share the log output. */
final class MembershipWarningsIT {

  @TempDir Path root;

  private StoreCluster start(List<String> ids) {
    return StoreCluster.start(root, ids.stream().map(FreeMembers::named).toList(), own -> own);
  }

  private static void awaitWarning(RecordedLog log, String text) {
    awaitAsserted(() -> assertThat(log.warningsWith(text)).isNotEmpty());
  }

  @Test
  void rolloutWithoutVolumesReportsWhoStillHasTheData() throws IOException {
    List<String> ids = List.of("pod1", "pod2", "pod3");
    try (RecordedLog log = RecordedLog.of(Membership.class.getPackageName());
        StoreCluster cluster = start(ids)) {
      cluster.leader();

      cluster.wipe("pod1");
      awaitWaiting(cluster.node("pod1"), "add it on another member");

      cluster.wipe("pod2");
      for (String id : ids) {
        awaitWarning(log, "node " + id + " is waiting: no majority of the voters has");
      }
      awaitWaiting(cluster.node("pod2"), "keep the directories of [pod3]");

      cluster.wipe("pod3");
      for (String id : ids) {
        awaitWaiting(cluster.node(id), "no member has the cluster's data");
        awaitWarning(log, "node " + id + " is waiting: no member has the cluster's data");
        assertThat(cluster.node(id).status().leader()).isEmpty();
      }

      // The manual's remedy without a backup.
      cluster.stopAll();
      for (String id : ids) {
        StoreCluster.delete(cluster.folder(id));
      }
      ids.forEach(cluster::start);
      assertThat(cluster.leader().status().members()).hasSize(3);
    }
  }

  @Test
  void twoVotersWarnInTheLogButNotInTheirHealth() {
    List<String> ids = List.of("pair1", "pair2");
    try (RecordedLog log = RecordedLog.of(Watchdog.class);
        StoreCluster cluster = start(ids)) {
      cluster.leader();

      for (String id : ids) {
        awaitWarning(log, "node " + id + ": the cluster tolerates no failure");
        assertThat(cluster.node(id).status().warning()).isEmpty();
      }
    }
  }
}
