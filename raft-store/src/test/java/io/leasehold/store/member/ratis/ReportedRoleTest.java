package io.leasehold.store.member.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreStatus.Role;
import io.leasehold.store.member.peers.LeaderView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Ratis names n1 as the leader in each test. */
final class ReportedRoleTest {

  private static final Duration LIMIT = Duration.ofSeconds(1);

  private final Server server = new Server();

  private void assertReported(Role role, Optional<String> leader, long term) {
    assertThat(ReportedRole.of("n1", server, LIMIT))
        .isEqualTo(new ReportedRole(role, leader, term));
  }

  @Test
  void readyLeaderWithAResponsiveMajorityNamesItself() {
    assertReported(Role.LEADER, Optional.of("n1"), 3);
  }

  @Test
  void electedMemberIsACandidateUntilItIsReady() {
    server.ready = false;
    assertReported(Role.CANDIDATE, Optional.empty(), 3);
  }

  @Test
  void pausedOrPartitionedLeaderIsACandidate() {
    server.silence = LIMIT.plusMillis(1);
    assertReported(Role.CANDIDATE, Optional.empty(), 3);
  }

  @Test
  void memberThatIsSteppingDownDoesNotNameItself() {
    server.role = Role.FOLLOWER;
    assertReported(Role.FOLLOWER, Optional.empty(), 3);
  }

  @Test
  void leaderThatIsDeposedDuringTheReadingDoesNotClaimTheNextTerm() {
    server.afterLead = () -> server.term++;
    assertReported(Role.CANDIDATE, Optional.empty(), 4);
  }

  private static final class Server implements ReportedRole.Server {
    long term = 3;
    Role role = Role.LEADER;
    boolean ready = true;
    Duration silence = LIMIT;
    Runnable afterLead = () -> {};

    @Override
    public long term() {
      return term;
    }

    @Override
    public Role role() {
      return role;
    }

    @Override
    public Optional<String> leader() {
      return Optional.of("n1");
    }

    @Override
    public boolean acceptsBatches() {
      return ready;
    }

    @Override
    public Optional<LeaderView> lead() {
      afterLead.run();
      Duration hour = Duration.ofHours(1);
      return Optional.of(
          new LeaderView(
              hour,
              List.of(
                  new LeaderView.Follower("n2", true, silence, 1),
                  new LeaderView.Follower("n3", true, hour, 1))));
    }
  }
}
