package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients of a large fleet whose member fails while others are full, in virtual time. */
final class FullMembersTest {
  private static final int CLIENTS = 20;
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final RemoteLeasesConfig BALANCED =
      RemoteLeasesConfig.of("shop", "balancer:1").withoutDiscovery();

  private final FakeMembers members = new FakeMembers();
  private final VirtualTime time = members.time;

  FullMembersTest() {
    members.reconnectSpreadMillis = 16_384; // members with 1,024 to 2,047 clients
  }

  private List<Lease> holders(RemoteLeasesConfig config, Duration ttl) {
    List<Lease> leases =
        IntStream.range(0, CLIENTS)
            .mapToObj(i -> members.connect(config).lease(LeaseSettings.of("lease-" + i, "a", ttl)))
            .toList();
    leases.forEach(lease -> assertThat(members.result(lease.acquire())).isTrue());
    return leases;
  }

  private void failWithoutRoom() {
    members.set("n1", Fault.FULL);
    members.set("n3", Fault.FULL);
    members.set("n2", Fault.DOWN);
  }

  private void acquireUntilGranted(Lease lease) {
    var _ =
        lease
            .acquire()
            .whenComplete((granted, failure) -> {
              if (failure != null || !granted) {
                time.schedule(Duration.ofSeconds(1), () -> acquireUntilGranted(lease));
              }
            });
  }

  @Test
  void clientsThatKeepAcquiringMakeFewAttemptsAndAreServedWhenTheMemberReturns() {
    List<Lease> leases = holders(RemoteLeasesConfig.of("shop", "n2:1"), Duration.ofSeconds(10));
    for (Lease lease : leases) {
      var _ = lease.onLost(_ -> acquireUntilGranted(lease));
    }
    int before = members.streams.size();

    failWithoutRoom();
    time.advance(MINUTE);
    assertThat(leases).noneMatch(Lease::checkAlive);
    assertThat(members.streams.size() - before)
        .as("two to five rounds of three attempts each")
        .isBetween(CLIENTS * 2 * 3, CLIENTS * 5 * 3);

    members.set("n2", Fault.NONE);
    time.advance(Duration.ofSeconds(45));
    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void aLongLeaseSurvivesIfTheMemberReturnsWellBeforeItsDeadline() {
    List<Lease> leases = holders(RemoteLeasesConfig.of("shop", "n2:1"), MINUTE);

    failWithoutRoom();
    time.advance(Duration.ofSeconds(30));
    members.set("n2", Fault.NONE);
    time.advance(MINUTE);

    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void oneFullMemberDoesNotDelayTheAttemptAtAnother() {
    List<Lease> leases = holders(RemoteLeasesConfig.of("shop", "n2:1"), Duration.ofSeconds(10));

    members.set("n1", Fault.FULL);
    members.set("n2", Fault.DOWN);
    time.advance(MINUTE);

    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void aLoadBalancerIsTriedAgainAfterItHasPickedAFullMember() {
    members.balanced.add("n2");
    List<Lease> leases = holders(BALANCED, Duration.ofSeconds(10));

    members.balanced.addAll(List.of("n1", "n1", "n1", "n3"));
    members.set("n1", Fault.FULL);
    members.set("n2", Fault.DOWN);
    time.advance(MINUTE);

    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void aHolderBehindALoadBalancerReturnsToItsOwnMemberIfOnlyThatHasRoom() {
    members.balanced.add("n2");
    List<Lease> leases = holders(BALANCED, Duration.ofSeconds(10));
    members.balanced.addAll(List.of("n1", "n3"));
    members.set("n1", Fault.FULL);
    members.set("n3", Fault.FULL);

    members.set("n2", Fault.DOWN); // resets the connections
    members.set("n2", Fault.NONE);
    time.advance(MINUTE);

    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void unreachableAdvertisedAddressesAreNoSignOfAFailedMember() {
    members.advertisedSuffix = ".internal";
    members.balanced.add("n2");
    List<Lease> leases =
        holders(RemoteLeasesConfig.of("shop", "balancer:1"), Duration.ofSeconds(30));
    members.balanced.clear();
    members.balanced.addAll(List.of("n1", "n3"));
    failWithoutRoom();
    members.set("n2", Fault.NONE);
    time.advance(Duration.ofSeconds(20));

    members.balanced.clear();
    members.balanced.add("n2");
    time.advance(MINUTE);

    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void aRefusalByTheOnlyMemberWithRoomIsRetriedPromptly() {
    List<Lease> leases = holders(RemoteLeasesConfig.of("shop", "n2:1"), Duration.ofSeconds(10));
    members.set("n1", Fault.FULL);
    members.set("n2", Fault.DOWN);
    members.set("n3", Fault.DOWN);
    time.advance(Duration.ofSeconds(5));

    members.set("n3", Fault.NONE);
    time.advance(MINUTE);

    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void theEvictionOfAStandbyDuringAFailoverCausesNoBackoff() {
    List<Lease> leases = holders(RemoteLeasesConfig.of("shop", "n2:1"), Duration.ofSeconds(10));
    time.advance(MINUTE);
    var standbys = members.streams.stream().filter(each -> each.open && each.standby).toList();
    assertThat(standbys).hasSize(CLIENTS);
    members.set("n1", Fault.SILENT);
    members.set("n3", Fault.SILENT);
    members.set("n2", Fault.DOWN);
    time.advance(Duration.ofSeconds(4));

    standbys.forEach(FakeMembers.FakeStream::evict);
    members.set("n1", Fault.NONE);
    members.set("n3", Fault.NONE);
    time.advance(MINUTE);

    assertThat(leases).allMatch(Lease::checkAlive);
  }

  @Test
  void aWaiterKeepsItsPositionWhileItsClientRequestsAShortLease() {
    members.reconnectSpreadMillis = 0;
    Duration ttl = Duration.ofSeconds(30);
    List<Lease> holders = holders(RemoteLeasesConfig.of("shop", "n2:1"), Duration.ofMinutes(5));
    List<RemoteLeases> clients = holders.stream().map(_ -> members.connect("n2:1")).toList();
    List<CompletionStage<Boolean>> waits = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      waits.add(clients.get(i).lease(LeaseSettings.of("lease-" + i, "b", ttl)).acquire(MINUTE));
    }
    time.advance(Duration.ofSeconds(1));
    failWithoutRoom();
    for (int i = 0; i < CLIENTS; i++) {
      acquireUntilGranted(
          clients.get(i).lease(LeaseSettings.of("short-" + i, "b", Duration.ofSeconds(3))));
    }
    time.advance(Duration.ofSeconds(18));

    members.set("n1", Fault.NONE);
    time.advance(Duration.ofSeconds(20));

    assertThat(waits).noneMatch(wait -> wait.toCompletableFuture().isDone());
  }
}
