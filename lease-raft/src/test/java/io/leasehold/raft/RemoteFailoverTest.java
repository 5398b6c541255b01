package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Member selection and failover of a whole client, in virtual time. */
final class RemoteFailoverTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private final FakeMembers members = new FakeMembers();
  private final VirtualTime time = members.time;
  private int leases;

  private Lease held(RemoteLeases client, Duration ttl) {
    return members.held(client, "lease-" + leases++, ttl);
  }

  private List<Lease> fleet(Duration ttl) {
    return IntStream.range(0, 30).mapToObj(_ -> held(members.connect("n2:1"), ttl)).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "DOWN,1",
    "DOWN,10",
    "SILENT,1",
    "SILENT,10",
    "LEADERLESS,1",
    "LEADERLESS,10",
    "STALLED,1",
    "STALLED,10"
  })
  void leasesSurviveTheFailureOfTheOnlySeed(Fault fault, int ttlSeconds) {
    List<Lease> fleet = fleet(Duration.ofSeconds(ttlSeconds));

    members.set("n2", fault);
    time.advance(Duration.ofSeconds(ttlSeconds));

    assertThat(fleet).allMatch(Lease::checkAlive);
    assertThat(members.streams)
        .filteredOn(stream -> stream.open && !stream.standby)
        .hasSameSizeAs(fleet)
        .extracting(stream -> stream.member)
        .containsOnly("n1", "n3");
  }

  @ParameterizedTest
  @CsvSource({"LEADERLESS,2000", "STALLED,2000", "SILENT,2000"})
  void anElectionOrBriefSlowdownCausesNoReconnect(Fault fault, int millis) {
    List<Lease> fleet = fleet(TTL);
    List<FakeMembers.FakeStream> first =
        members.streams.stream().filter(it -> !it.standby).toList();
    time.advance(Duration.ofMillis(3_100)); // the renewals are almost due

    members.setAll(fault);
    time.advance(Duration.ofMillis(millis));
    members.setAll(Fault.NONE);
    time.advance(TTL);

    assertThat(fleet).allMatch(Lease::checkAlive);
    assertThat(members.streams).filteredOn(stream -> !stream.standby).isEqualTo(first);
  }

  @Test
  void idleClientsReconnectAtRandomTimesUpToTheirRenewalAndActiveOnesPromptly() {
    members.reconnectSpreadMillis = 8_000;
    int idle = fleet(TTL).size();
    Lease active = held(members.connect("n2:1"), TTL);
    members.set("n2", Fault.DOWN);
    var release = active.release();
    time.advance(Duration.ofMillis(300));

    assertThat(release).isCompleted();
    assertThat(members.streams).filteredOn(stream -> stream.open).hasSizeLessThan(idle / 2);
    time.advance(Duration.ofSeconds(2));
    assertThat(members.streams).filteredOn(stream -> stream.open).hasSizeBetween(5, idle - 5);
    time.advance(Duration.ofMillis(1_100));
    assertThat(members.streams).filteredOn(stream -> stream.open).hasSize(idle + 1);
  }

  @ParameterizedTest
  @EnumSource(names = {"SILENT", "LEADERLESS", "STALLED"})
  void aSlowMemberGetsNoExtraRequests(Fault fault) {
    List<Lease> fleet = fleet(TTL);
    time.advance(Duration.ofSeconds(3));
    members.requests.clear();
    members.setAll(fault);
    time.advance(Duration.ofMillis(1_300));

    assertThat(members.requests).as("one renewal each").hasSameSizeAs(fleet);
  }

  @ParameterizedTest
  @EnumSource(names = {"LEADERLESS", "STALLED"})
  void aClientOpensOneMoreStreamWhileTheWholeClusterIsSlow(Fault fault) {
    int clients = fleet(TTL).size();
    members.setAll(fault);

    time.advance(TTL);

    assertThat(members.streams).hasSize(2 * clients);
  }

  @Test
  void losingTheStreamDuringAnOutageEndsTheBackoff() {
    members.reconnectSpreadMillis = 8_000;
    RemoteLeases client = members.connect("n2:1");
    held(client, TTL);
    members.setAll(Fault.LEADERLESS);
    time.advance(Duration.ofMinutes(1));

    members.set("n2", Fault.DOWN);
    time.advance(Duration.ofSeconds(3));

    assertThat(members.result(client.health()).member()).get().isIn("n1", "n3");
  }

  @Test
  void aRefusingAddressDoesNotKeepTheOthersFromBeingTriedAgain() {
    RemoteLeases client = members.connect("n1:1");
    held(client, TTL);
    members.setAll(Fault.SILENT);
    members.set("n1", Fault.DOWN);
    time.advance(Duration.ofMinutes(1));

    members.set("n3", Fault.NONE);
    time.advance(Duration.ofSeconds(15));

    assertThat(members.stream().member).isEqualTo("n3");
  }

  @Test
  void manyClientsBackOffWhileTheirHandshakesTimeOut() {
    members.reconnectSpreadMillis = 4_000;
    int clients = fleet(TTL).size();
    members.setAll(Fault.SILENT);
    members.set("n2", Fault.DOWN);
    time.advance(Duration.ofMinutes(2));
    members.streams.clear();

    time.advance(Duration.ofMinutes(2));
    assertThat(members.streams)
        .filteredOn(stream -> !stream.member.equals("n2"))
        .hasSizeBetween(clients, 6 * clients);

    members.setAll(Fault.NONE);
    time.advance(Duration.ofSeconds(35));
    assertThat(members.streams)
        .filteredOn(stream -> stream.open && !stream.standby)
        .hasSize(clients);
  }

  @Test
  void aSlowQueryCausesNoFailover() {
    RemoteLeases client = members.connect("n2:1");
    held(client, Duration.ofSeconds(1));
    members.queryTime = Duration.ofSeconds(3);

    assertThat(members.result(client.inspector().list())).hasSize(1);
    assertThat(members.stream()).isSameAs(members.streams.getFirst());
  }

  @Test
  void aMemberThatStopsRespondingDuringAQueryCausesAFailover() {
    RemoteLeases client = members.connect("n2:1");
    members.queryTime = Duration.ofMillis(900);
    CompletionStage<List<LeaseStatus>> list = client.inspector().list();
    time.advance(Duration.ofMillis(100));

    members.set("n2", Fault.SILENT);

    assertThat(members.result(list)).isEmpty();
  }

  @Test
  void aBatchThatIsSlowOnEveryMemberGetsMoreTime() {
    RemoteLeases client =
        members.connect(RemoteLeasesConfig.of("shop", "n2:1").withRequestTimeout(TTL.plus(TTL)));
    time.advance(Duration.ofSeconds(1));
    members.commandTime = Duration.ofSeconds(3);

    held(client, Duration.ofMinutes(1));

    assertThat(members.streams).hasSizeLessThanOrEqualTo(3);
  }

  @Test
  void aBatchThatEveryMemberRejectsCausesNoFailover() {
    members.setAll(Fault.REJECTING);
    members.connect("n2:1");
    time.advance(Duration.ofMinutes(1));

    assertThat(members.streams).hasSize(1);
  }

  @Test
  void losingAShortLeaseDoesNotSlowTheFailoverOfALongerOne() {
    members.names.put("service", List.of("n2"));
    RemoteLeases client =
        members.connect(RemoteLeasesConfig.of("shop", "service:1").withoutDiscovery());
    Lease longer = held(client, Duration.ofSeconds(5));
    held(client, Duration.ofSeconds(1));
    members.set("n2", Fault.DOWN);
    time.advance(Duration.ofMillis(3_500));

    members.set("n2", Fault.NONE);
    time.advance(TTL);

    assertThat(longer.checkAlive()).isTrue();
  }

  @Test
  void aClientRenewsOnADrainingMemberUntilAnotherOneCommits() {
    Lease lease = held(members.connect("n2:1"), TTL);
    FakeMembers.FakeStream first = members.stream();
    members.set("n1", Fault.STALLED);
    members.set("n3", Fault.STALLED);

    members.set("n2", Fault.DRAINING);
    time.advance(TTL.multipliedBy(2));
    assertThat(first.open).isTrue();
    members.set("n1", Fault.NONE);
    members.set("n3", Fault.NONE);
    time.advance(Duration.ofSeconds(1));

    assertThat(members.stream().member).isNotEqualTo("n2");
    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void aClientReturnsToItsFirstMemberOnceThatWorksAgain() {
    Lease lease = held(members.connect("n2:1"), TTL);
    members.set("n2", Fault.DOWN);
    time.advance(Duration.ofSeconds(1));
    members.set("n2", Fault.STALLED);
    time.advance(Duration.ofMinutes(1));
    assertThat(members.streams)
        .filteredOn(stream -> stream.member.equals("n2"))
        .hasSizeBetween(2, 4);

    members.set("n2", Fault.NONE);
    time.advance(Duration.ofMinutes(3));

    assertThat(members.stream().member).isEqualTo("n2");
    assertThat(lease.checkAlive()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_APPLYING", "SILENT", "STALLED"})
  void aWatchOfAClientWithoutLeasesCatchesUpWithinATtl(Fault fault) {
    List<LeaseEvent> seen = new ArrayList<>();
    var _ = members.connect("n2:1").inspector().watch("lease-0", seen::add);
    time.advance(TTL.plusSeconds(1));

    members.set("n2", fault);
    held(members.connect("n1:1"), TTL);
    time.advance(Duration.ofSeconds(7));

    assertThat(seen).extracting(LeaseEvent::owner).endsWith("a");
  }

  @Test
  void reconnectsAreSpreadOverTime() {
    int clients = fleet(TTL).size();
    members.set("n2", Fault.DOWN);
    time.advance(Duration.ofSeconds(1));

    assertThat(
            members.streams.stream()
                .skip(clients)
                .map(stream -> stream.openedNanos / 20_000_000)
                .distinct())
        .hasSizeGreaterThan(6);
  }

  @ParameterizedTest
  @EnumSource(names = {"DOWN", "SILENT", "LEADERLESS", "STALLED"})
  void backsOffDuringAnOutageAndRecovers(Fault fault) {
    RemoteLeases client = members.connect("n2:1");
    Lease lease = held(client, TTL);

    members.setAll(fault);
    time.advance(Duration.ofMinutes(1));

    assertThat(lease.checkAlive()).isFalse();
    assertThat(members.streams).hasSizeBetween(2, 180);
    assertThat(members.result(client.health()).serves()).isFalse();
    members.set("n3", Fault.NONE);
    members.set("n1", Fault.NONE);
    time.advance(Duration.ofSeconds(1));
    held(client, TTL);
  }

  @Test
  void seedsAreResolvedAgainAndWorkWhenAdvertisedAddressesDoNot() {
    members.advertisedSuffix = ".internal";
    members.names.put("service", List.of("n1"));
    Lease lease = held(members.connect("service:1"), Duration.ofSeconds(1));

    members.names.put("service", List.of("n1", "n3"));
    members.set("n1", Fault.SILENT);
    time.advance(TTL);

    assertThat(lease.checkAlive()).isTrue();
    assertThat(members.stream().member).isEqualTo("n3");
  }

  @Test
  void failsOverWhileTheNameServiceIsDown() {
    members.names.put("service", FakeMembers.IDS);
    Lease lease =
        held(members.connect(RemoteLeasesConfig.of("shop", "service:1").withoutDiscovery()), TTL);

    members.names.put("service", List.of());
    members.set(members.stream().member, Fault.DOWN);
    time.advance(TTL);

    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void followsARolloutToNewIpAddressesWhileEveryNameIsOutdated() {
    for (String id : FakeMembers.IDS) {
      members.ips.put(id, "192.0.2." + id.substring(1));
      members.names.put(id, List.of(members.ips.get(id)));
    }
    Lease lease = held(members.connect("n1:1,n2:1,n3:1"), Duration.ofSeconds(2));

    for (String id : FakeMembers.IDS) {
      members.set(id, Fault.DOWN);
      time.advance(TTL);
      members.ips.put(id, "198.51.100." + id.substring(1));
      members.setAll(Fault.NONE);
      time.advance(TTL);
    }
    members.set("n1", Fault.DOWN);
    members.set("n2", Fault.DOWN);
    time.advance(TTL);

    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void aClientAtAReportedAddressReturnsToTheNameOnceItsMemberRespondsThere() {
    members.ips.put("n2", "192.0.2.2");
    members.ips.put("n3", "192.0.2.3");
    members.names.put("n3", List.of("192.0.2.3"));
    members.names.put("n2", List.of("192.0.2.2"));
    members.names.put("seed", List.of("192.0.2.2"));
    Lease lease = held(members.connect("seed:1"), TTL);
    members.set("n2", Fault.DOWN);
    time.advance(TTL);
    members.ips.put("n2", "198.51.100.2");
    members.setAll(Fault.NONE);
    time.advance(Duration.ofMinutes(2));
    assertThat(members.stream().host).isEqualTo("198.51.100.2");

    members.names.remove("n2");
    time.advance(Duration.ofMinutes(5));

    assertThat(members.stream().host).isEqualTo("n2");
    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void reportedIpAddressesOfAnotherNetworkAreNotTried() {
    for (String id : List.of("n2", "n3")) {
      members.ips.put(id, "192.0.2." + id.substring(1));
      members.names.put(id, List.of("proxy-" + id));
    }
    held(members.connect("n1:1"), TTL);

    members.set("n1", Fault.DOWN);
    time.advance(TTL);

    assertThat(members.streams)
        .extracting(stream -> stream.member)
        .contains("proxy-n2")
        .doesNotContain("n2", "n3");
  }

  @Test
  void withoutDiscoveryOnlySeedsAreUsed() {
    work(members.connect(RemoteLeasesConfig.of("shop", "n2:1").withoutDiscovery()));
    members.set("n2", Fault.DOWN);
    time.advance(TTL);

    assertThat(members.streams).extracting(stream -> stream.member).containsOnly("n2");
  }

  private void work(RemoteLeases client) {
    for (int i = 0; i < 100; i++) {
      members.result(held(client, TTL).release());
      time.advance(Duration.ofMillis(5));
    }
  }

  @Test
  void aBusyClientMovesToTheLeaderUnlessThatInterruptsAWatch() {
    RemoteLeases client = members.connect("n2:1");
    Subscription watch = client.inspector().watch("printer", _ -> {});
    work(client);
    assertThat(members.stream().member).isEqualTo("n2");

    time.advance(TTL);
    watch.close();
    time.advance(TTL);
    assertThat(members.stream().member).isEqualTo("n2");

    work(client);
    assertThat(members.stream().member).isEqualTo("n1");
  }

  @Test
  void aBusyClientStaysIfTheLeaderIsUnreachable() {
    members.advertisedSuffix = ".internal";
    work(members.connect("n2:1"));
    time.advance(TTL);

    assertThat(members.streams).hasSizeBetween(2, 3).startsWith(members.stream());
  }

  @Test
  void leavesAMemberThatCannotServeReads() {
    members.set("n2", Fault.LAGGING);
    List<LeaseEvent> seen = new ArrayList<>();
    var _ = members.connect("n2:1").inspector().watch("printer", seen::add);
    time.advance(Duration.ofSeconds(2));

    assertThat(seen).extracting(LeaseEvent::kind).containsOnly(LeaseEvent.Kind.FREE);
  }

  @Test
  void aHandOverDuringAReconnectReachesTheWaiter() {
    Lease holder = held(members.connect("n1:1"), TTL);
    CompletionStage<Boolean> waiting =
        members.connect("n2:1").lease(LeaseSettings.of("lease-0", "b", TTL)).acquire(TTL);
    time.advance(Duration.ofMillis(100));

    members.set("n2", Fault.DOWN);
    members.result(holder.release());
    time.advance(Duration.ofMillis(300));

    assertThat(waiting).isCompletedWithValue(true);
  }

  @Test
  void aTimeoutNamesEachSeedAndItsFailure() {
    members.names.put("typo", List.of());
    members.set("n1", Fault.DOWN);

    assertThatThrownBy(() -> held(members.connect("typo:1,n1:1,firewalled:1"), TTL))
        .hasCauseInstanceOf(LeaseUnavailableException.class)
        .hasMessageContainingAll(
            "typo:1: the host name does not resolve",
            "n1:1: Connection refused",
            "firewalled:1: timed out without a response");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_024})
  void longListsAreCompleteAndShortRowsEnlargeNoRead(int valueBytes) {
    RemoteLeases client = members.connect("n1:1");
    IntStream.range(0, 2_600)
        .mapToObj(i -> LeaseSettings.of("n" + i, "a", TTL).withValue("v".repeat(valueBytes)))
        .map(settings -> client.lease(settings).acquire())
        .toList()
        .forEach(members::result);

    List<String> all =
        members.result(client.inspector().list()).stream().map(LeaseStatus::name).toList();

    assertThat(all).hasSize(2_600).isSorted().doesNotHaveDuplicates();
    assertThat(members.requests)
        .filteredOn(request -> request.getRead().hasPage())
        .map(request -> request.getRead().getPage().getLimit())
        .containsExactly(500, 500, 500, 500, 500, 500);
    assertThat(members.result(client.inspector().list("", 501)))
        .extracting(LeaseStatus::name)
        .isEqualTo(all.subList(0, 501));
  }

  @Test
  void pageLeavesRoomForALookup() {
    RemoteLeases client = members.connect("n1:1");
    IntStream.range(0, 600).forEach(i -> members.held(client, "n" + i, TTL));
    members.queryTime = Duration.ofMillis(200);
    var _ = client.inspector().list();
    members.time.advance(Duration.ofMillis(250));

    var _ = client.inspector().find("n1");
    members.time.advance(Duration.ofMillis(50));

    assertThat(members.requests)
        .filteredOn(request -> request.getRead().hasPage() || request.getRead().hasFind())
        .map(request -> request.getRead().getPage().getLimit())
        .containsExactly(500, 500, 0);
  }
}
