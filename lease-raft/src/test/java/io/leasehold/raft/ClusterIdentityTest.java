package io.leasehold.raft;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.store.protocol.Release;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client among clusters with the same name, in virtual time. */
final class ClusterIdentityTest {

  private static final Duration TTL = Duration.ofMinutes(10);

  private final FakeMembers members = new FakeMembers();
  private final VirtualTime time = members.time;

  private Lease held(RemoteLeases client) {
    return members.held(client, "nightly", TTL);
  }

  private void assertNothingReachedTheOtherCluster() {
    assertThat(members.foreignStore.status().appliedIndex()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1:1,other:1", "both:1"})
  void waitsForItsOwnClusterWhenASeedLeadsToAnother(String seeds) {
    members.names.put("both", List.of("n1", "other"));
    RemoteLeases client = members.connect(seeds);
    Lease lease = held(client);
    members.foreign.add("other");

    members.setAll(Fault.DOWN);
    time.advance(Duration.ofMinutes(2));
    assertThat(members.result(client.health()).problem().orElseThrow())
        .contains("other:1", "another cluster with the same name");
    members.setAll(Fault.NONE);
    time.advance(Duration.ofSeconds(5));

    assertThat(members.result(client.health()).serves()).isTrue();
    assertThat(lease.checkAlive()).isTrue();
    assertNothingReachedTheOtherCluster();
  }

  @Test
  void memberWithoutAClusterIdIsRejectedAsTooOld() {
    members.withoutClusterId.addAll(FakeMembers.IDS);
    RemoteLeases client = members.connect("n1:1");

    var acquired =
        client
            .lease(LeaseSettings.of("printer", "a", Duration.ofSeconds(10)))
            .acquire()
            .toCompletableFuture();
    time.advance(Duration.ofMinutes(1));

    assertThat(awaitFailure(acquired, Duration.ZERO)).hasMessageContaining(Release.COLD_UPGRADE);
  }

  @Test
  void longIdleTimeDoesNotMakeAFailoverSwitchToAnotherCluster() {
    members.names.put("service", List.of("n1"));
    Lease lease =
        held(
            members.connect(
                RemoteLeasesConfig.of("shop", "service:1").withSessionTtl(Duration.ofMinutes(5))));
    time.advance(Duration.ofSeconds(35));

    members.foreign.add("other");
    members.names.put("service", List.of("other"));
    members.set("n1", Fault.DOWN);
    time.advance(Duration.ofSeconds(5));

    assertThat(lease.checkAlive()).isTrue();
    assertNothingReachedTheOtherCluster();
  }

  @Test
  void ignoresAnotherClusterAtTheAddressOfOneMember() {
    Lease lease = held(members.connect("n1:1"));
    members.setAll(Fault.DOWN);
    time.advance(Duration.ofSeconds(1));
    members.foreign.add("n1");
    members.set("n1", Fault.NONE);
    time.advance(Duration.ofSeconds(15));
    members.setAll(Fault.NONE);
    time.advance(Duration.ofMinutes(5));

    assertThat(lease.checkAlive()).isTrue();
    assertNothingReachedTheOtherCluster();
  }

  @Test
  void followsAClusterThatWasRecreatedAtTheSameAddresses() {
    RemoteLeases client = members.connect("n1:1");
    for (int i = 0; i < 20; i++) {
      members.result(held(client).release());
    }
    Lease lease = held(client);

    members.foreign.addAll(FakeMembers.IDS);
    members.set("n1", Fault.DOWN);
    time.advance(Duration.ofSeconds(1));

    assertThat(lease.checkAlive()).isFalse();
    assertThat(members.result(client.inspector().list())).isEmpty();
  }

  /** The cluster stops, and another of its name starts at the IP addresses that it had. */
  private Lease heldUntilAnotherClusterTakesTheAddresses(Consumer<String> updateName) {
    for (String id : FakeMembers.IDS) {
      members.ips.put(id, "192.0.2." + id.substring(1));
      members.names.put(id, List.of(members.ips.get(id)));
    }
    RemoteLeases client = members.connect("n1:1,n2:1,n3:1");
    Lease lease = held(client);
    members.foreign.addAll(members.ips.values());
    members.ips.clear();
    FakeMembers.IDS.forEach(updateName);
    members.setAll(Fault.DOWN);
    time.advance(Duration.ofMinutes(2));
    return lease;
  }

  private void moveToNewAddress(String id) {
    members.ips.put(id, "198.51.100." + id.substring(1));
    members.names.put(id, List.of(members.ips.get(id)));
  }

  @ParameterizedTest(name = "the names resolve meanwhile: {0}")
  @ValueSource(booleans = {true, false})
  void formerIpAddressesProveNoReplacement(boolean resolve) {
    Lease lease =
        heldUntilAnotherClusterTakesTheAddresses(
            resolve ? this::moveToNewAddress : id -> members.names.put(id, List.of()));

    FakeMembers.IDS.forEach(this::moveToNewAddress);
    members.setAll(Fault.NONE);
    time.advance(Duration.ofSeconds(10));

    assertNothingReachedTheOtherCluster();
    assertThat(lease.checkAlive()).isTrue();
    assertThat(members.stream().member).isIn(FakeMembers.IDS);
  }

  @Test
  void reportedIpAddressesExpire() {
    heldUntilAnotherClusterTakesTheAddresses(this::moveToNewAddress);
    members.streams.clear();
    time.advance(Duration.ofMinutes(1));

    assertThat(members.streams)
        .isNotEmpty()
        .allMatch(each -> FakeMembers.IDS.contains(each.member));
  }

  @Test
  void followsItsSeedToANewClusterOnlyAfterTheOldOneHasBeenAbsent() {
    members.names.put("service", List.of("n1"));
    RemoteLeases client = members.connect("service:1");
    Lease lease = held(client);

    members.foreign.add("other");
    members.names.put("service", List.of("other"));
    members.setAll(Fault.DOWN);
    time.advance(Duration.ofSeconds(25));
    assertNothingReachedTheOtherCluster();
    time.advance(Duration.ofSeconds(10));

    assertThat(lease.checkAlive()).isFalse();
    held(client);
  }
}
