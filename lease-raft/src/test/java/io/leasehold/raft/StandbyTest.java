package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a client opens, uses and replaces its standby, in virtual time. */
final class StandbyTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final FakeMembers members = new FakeMembers();
  private final VirtualTime time = members.time;
  private final RemoteLeases client;
  private final Lease lease;

  StandbyTest() {
    client = members.connect("n2:1");
    lease = client.lease(LeaseSettings.of("invoices", "a", TTL));
  }

  private void holdFor(Duration duration) {
    assertThat(members.result(lease.acquire())).isTrue();
    time.advance(duration);
  }

  private List<String> standbys() {
    return members.streams.stream()
        .filter(stream -> stream.open && stream.standby)
        .map(stream -> stream.member)
        .toList();
  }

  private String member() {
    return members.result(client.health()).member().orElseThrow();
  }

  @Test
  void shortHoldAndReadsOpenNoStandby() {
    holdFor(Duration.ofSeconds(1));
    members.result(lease.release());
    members.result(client.inspector().list());
    time.advance(Duration.ofMinutes(2));

    assertThat(members.streams).hasSize(1);
  }

  @Test
  void fullMembersAreRetriedOnlyAfterALongPause() {
    members.set("n1", Fault.FULL);
    members.set("n3", Fault.FULL);
    holdFor(Duration.ofSeconds(12));
    assertThat(members.streams)
        .extracting(stream -> stream.member)
        .containsExactlyInAnyOrder("n1", "n2", "n3");

    members.set("n1", Fault.NONE);
    members.set("n3", Fault.NONE);
    time.advance(Duration.ofSeconds(30));
    assertThat(standbys()).hasSize(1);
  }

  @Test
  void waiterOpensAStandby() {
    holdFor(TTL);
    var _ = members.connect("n1:1").lease(LeaseSettings.of("invoices", "b", TTL)).acquire(TTL);
    time.advance(Duration.ofSeconds(4));

    assertThat(standbys()).hasSize(2);
  }

  @Test
  void standbyIsKeptWhileALeaseIsHeldAndClosedLater() {
    holdFor(Duration.ofMinutes(5));
    assertThat(standbys()).hasSize(1).doesNotContain("n2");

    members.result(lease.release());
    time.advance(Duration.ofSeconds(80));

    assertThat(standbys()).isEmpty();
    assertThat(members.streams).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"DOWN", "SILENT", "LEADERLESS", "STALLED", "DRAINING"})
  void failoversInARowEachUseAnExistingConnection(Fault fault) {
    holdFor(TTL);
    for (int i = 0; i < 3; i++) {
      String failed = member();
      String standby = standbys().getFirst();
      int connections = members.streams.size();

      members.set(failed, fault);
      for (int step = 0; step < 80 && standbys().contains(standby); step++) {
        time.advance(Duration.ofMillis(100));
      }

      assertThat(member()).isEqualTo(standby);
      assertThat(members.streams).hasSize(connections);
      members.set(failed, Fault.NONE);
      time.advance(Duration.ofMinutes(2));
    }
    assertThat(lease.checkAlive()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"DOWN", "SILENT", "LEADERLESS"})
  void standbyOnAFailedMemberIsReplaced(Fault fault) {
    holdFor(TTL);
    String failed = standbys().getFirst();

    members.set(failed, fault);
    time.advance(Duration.ofMinutes(2));

    assertThat(standbys()).hasSize(1).doesNotContain(failed, "n2");
  }

  @Test
  void leaseSurvivesAnUndetectedStandbyFailure() {
    holdFor(TTL);

    members.set(standbys().getFirst(), Fault.SILENT);
    members.set("n2", Fault.SILENT);
    time.advance(TTL);

    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void watchReportsChangesFromBeforeAndAfterAFailover() {
    List<LeaseEvent> seen = new ArrayList<>();
    var _ = client.inspector().watch("other", seen::add);
    holdFor(TTL);
    Lease other = members.connect("n1:1").lease(LeaseSettings.of("other", "b", TTL));

    members.set("n2", Fault.SILENT);
    members.result(other.acquire());
    time.advance(TTL);
    assertThat(seen).extracting(LeaseEvent::owner).endsWith("b");

    members.result(other.release());
    time.advance(Duration.ofSeconds(1));
    assertThat(seen).extracting(LeaseEvent::kind).endsWith(LeaseEvent.Kind.RELEASED);
  }

  @Test
  void noStandbyIsKeptInAnotherClusterAndAttemptsBackOff() {
    members.foreign.addAll(List.of("n1", "n3"));
    holdFor(Duration.ofMinutes(20));

    assertThat(members.stream().member).isEqualTo("n2");
    assertThat(standbys()).isEmpty();
    assertThat(members.streams).hasSizeBetween(5, 25);
  }
}
