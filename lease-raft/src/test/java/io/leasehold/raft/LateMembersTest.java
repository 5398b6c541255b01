package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.remote.RemoteTransport;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client sends less to members that are overloaded or late, in virtual time. */
final class LateMembersTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final int LARGE_FLEET_SPREAD_MILLIS = 8_000;

  private final FakeMembers members = new FakeMembers();
  private final VirtualTime time = members.time;

  private RemoteLeases connect(int spreadMillis) {
    members.reconnectSpreadMillis = spreadMillis;
    return members.connect(
        RemoteLeasesConfig.of("shop", "n1:1,n2:1,n3:1").withRequestTimeout(Duration.ofMinutes(5)));
  }

  private Lease held(RemoteLeases client) {
    return members.held(client, "held", TTL);
  }

  private CompletableFuture<Boolean> acquireInOverload(RemoteLeases client) {
    members.setAll(Fault.OVERLOADED);
    members.requests.clear();
    return client.lease(LeaseSettings.of("new", "a", TTL)).acquire().toCompletableFuture();
  }

  private long proposals() {
    return members.requests.stream().filter(Request::hasPropose).count();
  }

  @ParameterizedTest(name = "a spread of {0} ms")
  @CsvSource({"0, 78, 142", LARGE_FLEET_SPREAD_MILLIS + ", 30, 55"})
  void commandsPauseWhileRenewalsContinueOnTheSameStream(int spreadMillis, long least, long most) {
    RemoteLeases client = connect(spreadMillis);
    Lease lease = held(client);
    int streams = members.streams.size();

    CompletableFuture<Boolean> acquired = acquireInOverload(client);
    time.advance(Duration.ofMinutes(1));

    assertThat(lease.checkAlive()).isTrue();
    assertThat(proposals())
        .as("18 renewals, and an attempt every 0.5 to 1 s, or 2 to 4 s in a large fleet")
        .isBetween(least, most);
    assertThat(members.streams).hasSize(streams);

    members.setAll(Fault.NONE);
    time.advance(Duration.ofSeconds(5));
    assertThat(acquired).isCompletedWithValue(true);
  }

  @Test
  void releaseDoesNotWaitOutThePause() {
    RemoteLeases client = connect(LARGE_FLEET_SPREAD_MILLIS);
    Lease lease = held(client);
    var _ = acquireInOverload(client);
    time.advance(Duration.ofMillis(100));

    CompletableFuture<?> released = lease.release().toCompletableFuture();
    time.advance(Duration.ofMillis(100));

    assertThat(released).isCompleted();
  }

  @Test
  void readsAndHealthDoNotWaitOutThePause() {
    RemoteLeases client = connect(LARGE_FLEET_SPREAD_MILLIS);
    held(client);
    var _ = acquireInOverload(client);
    time.advance(Duration.ofMillis(100));
    long start = time.nanos();

    assertThat(members.result(client.inspector().find("held"))).isPresent();
    assertThat(members.result(client.health()).serves()).isTrue();

    assertThat(Duration.ofNanos(time.nanos() - start)).isLessThan(Duration.ofMillis(200));
  }

  @Test
  void closeDoesNotWaitOutThePause() {
    members.reconnectSpreadMillis = LARGE_FLEET_SPREAD_MILLIS;
    ClientRuntime runtime = members.runtime();
    RemoteTransport transport = members.transport(RemoteLeasesConfig.of("shop", "n1:1"), runtime);
    ClientDriver client =
        new ClientDriver(
            transport,
            runtime,
            transport::newSessionId,
            ClientDriver.Options.DEFAULT,
            ClientMetrics.NONE);
    assertThat(members.result(client.lease(LeaseSettings.of("held", "a", TTL)).acquire())).isTrue();
    members.setAll(Fault.OVERLOADED);
    var _ = client.lease(LeaseSettings.of("new", "a", TTL)).acquire();
    time.advance(Duration.ofMillis(100));

    CompletableFuture<Boolean> closed = client.close().toCompletableFuture();
    time.advance(Duration.ofMillis(100));

    assertThat(closed).isCompletedWithValue(true);
  }

  @ParameterizedTest(name = "a spread of {0} ms")
  @CsvSource({"0, true", "8000, false"})
  void onlyASmallFleetDialsEarlyWhileAMajorityIsSilent(int spreadMillis, boolean dials) {
    Lease lease = held(connect(spreadMillis));
    time.advance(Duration.ofMinutes(1));
    int streams = members.streams.size();
    members.streams.stream()
        .filter(stream -> stream.open)
        .toList()
        .forEach(stream -> members.set(stream.member, Fault.SILENT));

    Duration leftAtDial = TTL;
    while (members.streams.size() == streams && lease.checkAlive()) {
      leftAtDial = lease.remaining();
      time.advance(Duration.ofMillis(10));
    }

    assertThat(leftAtDial.toMillis() > 1_210).isEqualTo(dials);
    time.advance(TTL);
    assertThat(lease.checkAlive()).as("the third member renews it").isTrue();
  }

  @Test
  void largeFleetResendsNoBatchWithinTheSpread() {
    members.othersCommit = true;
    RemoteLeases client = connect(LARGE_FLEET_SPREAD_MILLIS);
    members.result(held(client).release());
    members.setAll(Fault.STALLED);
    members.requests.clear();

    var _ = client.lease(LeaseSettings.of("new", "a", TTL)).acquire();
    time.advance(Duration.ofSeconds(7));

    assertThat(proposals()).isOne();
    assertThat(members.requests).as("and at most one ping").hasSizeLessThan(3);
    assertThat(members.streams).hasSize(1);
  }

  @ParameterizedTest(name = "pages take {0} ms, and then {1} ms")
  @CsvSource({"10, 10, 0", "1000, 1000, 4", "10, 1010, 9", "10, 2010, 14"})
  void watchPausesOnlyAfterAPageThatIsLate(int firstMillis, int laterMillis, int seconds) {
    RemoteLeases client = connect(0);
    int leases = 3 * ClientDriver.Options.DEFAULT.batchSize() + 1;
    holdNumberedLeases(client, leases);
    members.queryTime = Duration.ofMillis(firstMillis);
    List<LeaseEvent> events = new ArrayList<>();
    CompletableFuture<Void> complete = new CompletableFuture<>();
    long start = time.nanos();

    var _ =
        client
            .inspector()
            .watchPrefix(
                "lease-",
                event -> {
                  members.queryTime = Duration.ofMillis(laterMillis);
                  if (events.add(event) && events.size() == leases) {
                    complete.complete(null);
                  }
                });
    members.result(complete);

    assertThat(Duration.ofNanos(time.nanos() - start))
        .isBetween(Duration.ofSeconds(seconds), Duration.ofMillis(seconds * 1_000L + 100));
    assertThat(events).extracting(LeaseEvent::name).doesNotHaveDuplicates();
  }

  @ParameterizedTest(name = "the watch restarts: {0}")
  @ValueSource(booleans = {false, true})
  void watchReportsAChangeDuringItsPauseOnce(boolean restarts) {
    RemoteLeases client = connect(0);
    Lease first = client.lease(LeaseSettings.of("lease-", "a", TTL));
    var unusedFirst = first.acquire();
    int others = 2 * ClientDriver.Options.DEFAULT.batchSize();
    holdNumberedLeases(client, others);
    List<LeaseEvent> events = new ArrayList<>();
    var _ =
        client
            .inspector()
            .watchPrefix(
                "lease-",
                event -> {
                  members.queryTime = Duration.ofSeconds(events.size() < others - 1 ? 1 : 0);
                  events.add(event);
                });
    time.advance(Duration.ofSeconds(2));
    assertThat(events).as("two of three pages").hasSize(others);

    members.result(first.release());
    if (restarts) {
      members.stream().replaced(members.store.status().appliedIndex());
    }
    time.advance(TTL);

    assertThat(events)
        .filteredOn(event -> event.name().equals("lease-"))
        .extracting(LeaseEvent::kind)
        .containsExactly(Kind.CURRENT, restarts ? Kind.FREE : Kind.RELEASED);
    assertThat(events).hasSize(restarts ? 2 * others + 1 : others + 2);
  }

  @Test
  void newClientDialsASecondMemberPromptlyAndFurtherOnesSlowly() {
    members.setAll(Fault.SILENT);
    var _ = connect(0).lease(LeaseSettings.of("new", "a", TTL)).acquire();

    time.advance(Duration.ofSeconds(2));
    assertThat(members.streams).hasSize(2);
    time.advance(Duration.ofSeconds(6));
    assertThat(members.streams).hasSize(3);
  }

  private void holdNumberedLeases(RemoteLeases client, int count) {
    for (int i = 0; i < count; i++) {
      var _ = client.lease(LeaseSettings.of("lease-" + i, "a", TTL)).acquire();
    }
    time.advance(Duration.ofSeconds(1));
  }

  @Test
  void smallFleetResendsABatchPromptly() {
    members.othersCommit = true;
    members.reconnectSpreadMillis = 0;
    RemoteLeases client =
        members.connect(
            RemoteLeasesConfig.of("shop", "n1:1")
                .withoutDiscovery()
                .withRequestTimeout(Duration.ofMinutes(5)));
    members.result(held(client).release());
    members.setAll(Fault.STALLED);
    members.requests.clear();

    var _ = client.lease(LeaseSettings.of("new", "a", TTL)).acquire();
    time.advance(Duration.ofSeconds(7));

    assertThat(proposals()).isGreaterThan(1);
  }
}
