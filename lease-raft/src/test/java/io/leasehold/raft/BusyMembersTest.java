package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.raft.internal.remote.StreamFailure;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client without a standby on overloaded members, in virtual time. */
final class BusyMembersTest {
  private static final Duration TTL = Duration.ofSeconds(30);

  private final FakeMembers members = new FakeMembers();
  private final VirtualTime time = members.time;

  BusyMembersTest() {
    members.hasRoomForStandbys = false;
  }

  private Lease held(RemoteLeases client, String name) {
    return members.held(client, name, TTL);
  }

  @Test
  void aNewClientBacksOffAndNamesTheCause() {
    members.setAll(Fault.BUSY);
    RemoteLeases client = members.connect("n1:1,n2:1,n3:1");

    assertThatThrownBy(() -> held(client, "invoices"))
        .hasMessageContaining(StreamFailure.BUSY.reason());
    time.advance(Duration.ofMinutes(1));
    assertThat(members.streams).hasSizeBetween(5, 14);

    members.setAll(Fault.NONE);
    time.advance(Duration.ofSeconds(16));
    held(client, "invoices");
  }

  @Test
  void aClientThatHasLostItsLeasesBacksOffFromFullMembers() {
    RemoteLeases client = members.connect("n2:1");
    held(client, "invoices");
    members.set("n1", Fault.FULL);
    members.set("n3", Fault.FULL);
    members.set("n2", Fault.DOWN);
    time.advance(Duration.ofSeconds(30));
    int before = members.streams.size();

    time.advance(Duration.ofMinutes(1));
    assertThat(members.streams.size() - before).isBetween(3, 24);

    members.set("n1", Fault.NONE);
    time.advance(Duration.ofSeconds(16));
    held(client, "invoices");
  }

  @Test
  void lossOfAShortLeaseDoesNotExtendTheBackoffPastALongerLeasesDeadline() {
    List<Lease> longer = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      RemoteLeases client = members.connect("n2:1");
      longer.add(held(client, "long-" + i));
      assertThat(
              members.result(
                  client
                      .lease(LeaseSettings.of("short-" + i, "a", Duration.ofSeconds(3)))
                      .acquire()))
          .isTrue();
    }
    members.set("n1", Fault.FULL);
    members.set("n3", Fault.FULL);
    members.set("n2", Fault.DOWN);
    time.advance(Duration.ofSeconds(20));

    members.set("n1", Fault.NONE);
    time.advance(TTL);

    assertThat(longer).allMatch(Lease::checkAlive);
  }

  @Test
  void aHolderDoesNotBackOffBeyondItsDeadline() {
    List<Lease> leases =
        IntStream.range(0, 20).mapToObj(i -> held(members.connect("n2:1"), "lease-" + i)).toList();
    members.set("n1", Fault.BUSY);
    members.set("n3", Fault.BUSY);
    members.set("n2", Fault.SILENT);
    time.advance(Duration.ofSeconds(22));

    members.set("n1", Fault.NONE);
    time.advance(TTL);

    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void aClientLeavesAMemberThatCommitsOnlyForOthersShortlyBeforeItsDeadline() {
    members.othersCommit = true;
    members.reconnectSpreadMillis = 1_000;
    Lease lease = held(members.connect("n2:1"), "invoices");

    members.set("n2", Fault.STALLED);
    time.advance(Duration.ofSeconds(22));
    assertThat(members.streams).hasSize(1);
    time.advance(TTL);

    assertThat(lease.checkAlive()).isTrue();
  }
}
