package io.leasehold.harness.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import io.leasehold.store.member.files.Layout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CrashIT {

  @TempDir Path directory;

  @Test
  void crashedMemberNeitherFlushesItsTableNorReleasesItsLeases() {
    Member self = new Member("n1", Cluster.HOST, FreePorts.find(1).getFirst());
    MemberConfig config =
        MemberConfig.of("crash", "n1", List.of(self), directory)
            .withRequestTimeout(Duration.ofSeconds(20));
    long token;
    try (RaftLeases member = RaftLeases.start(config)) {
      Lease lease = member.lease(LeaseSettings.of("job", "a", Duration.ofHours(1)));
      assertThat(Retry.await(lease.acquire())).isTrue();
      token = lease.fencingToken().orElseThrow();
      Set<Path> tableFiles = tableFiles();

      Crash.of(member, directory);

      assertThat(lease.checkAlive()).isFalse();
      assertThat(tableFiles()).isEqualTo(tableFiles);
    }
    try (RaftLeases member = RaftLeases.start(config)) {
      assertThat(Retry.await(member.inspector().find("job")))
          .map(LeaseStatus::fencingToken)
          .hasValue(token);
    }
  }

  private Set<Path> tableFiles() {
    return DirectoryImage.of(Layout.table(directory)).files().keySet();
  }
}
