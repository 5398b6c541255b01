package io.leasehold.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.Wire;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.Member;
import io.leasehold.testing.FreePorts;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * No call through a follower of an idle cluster waits for a regular heartbeat. Heartbeats are 30 s
 * apart, and leases and sessions so long that no renewal announces a commit instead.
 */
final class IdleFollowerIT {

  private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration LIMIT = Duration.ofSeconds(15);
  private static final Duration LONG = Duration.ofHours(1);
  private static final HttpClient HTTP = NodeClient.newHttp();

  @TempDir private static Path root;
  @AutoClose private static RaftLeases leader;
  @AutoClose private static RaftLeases follower;
  @AutoClose private static ServerNode server;
  private static int clientPort;

  private final String name = "lease-" + UUID.randomUUID();
  private RemoteLeases remote;
  private Subscription watch = () -> {};

  enum Caller {
    EMBEDDED,
    REMOTE
  }

  /** A member with a short election timeout wins the first election, and then leaves. */
  @BeforeAll
  static void start() {
    List<Member> members =
        Stream.of("first", "leader", "follower", "server")
            .map(id -> new Member(id, HostPort.LOOPBACK, FreePorts.next()))
            .toList();
    clientPort = FreePorts.next();
    leader = RaftLeases.start(quiet("leader", members));
    follower =
        RaftLeases.start(
            quiet("follower", members).withClientPort(clientPort).withClientAdmins(Set.of("*")));
    server =
        ServerNode.start(
            NodeSettings.member(
                quiet("server", members), new HostPort(HostPort.LOOPBACK, 0), Optional.empty()));
    try (RaftLeases first =
        RaftLeases.start(MemberConfig.of("test", "first", members, root.resolve("first")))) {
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .until(() ->
              server.backend().leaderIfServing().isPresent()
                  && follower.status().leader().isPresent()
                  && get(first.admin().transferLeadership("leader")));
    }
    get(follower.admin().removeMember("first"));
  }

  private static MemberConfig quiet(String id, List<Member> members) {
    return MemberConfig.of("test", id, members, root.resolve(id))
        .withElectionTimeout(ELECTION_TIMEOUT.minusSeconds(1), ELECTION_TIMEOUT)
        .withRequestTimeout(LONG)
        .withReadTimeout(ELECTION_TIMEOUT)
        .withSessionTtl(LONG)
        .withStoreCloseTimeout(Duration.ZERO);
  }

  @AfterEach
  void disconnect() {
    watch.close();
    if (remote != null) {
      remote.close();
    }
    assertThat(follower.status().leader()).contains("leader");
  }

  @ParameterizedTest
  @EnumSource
  void readsAcquiresAndReleases(Caller caller) {
    LeaseProvider leases = provider(caller);
    LeaseInspector inspector = leases.inspector();
    Lease lease = leases.lease(settings("me"));

    assertThat(get(inspector.find(name))).isEmpty();
    assertThat(get(lease.acquire())).isTrue();
    assertThat(get(lease.acquire())).isTrue();
    assertThat(get(leases.lease(settings("other")).acquire())).isFalse();
    assertThat(get(inspector.list())).extracting(LeaseStatus::name).contains(name);
    get(lease.release());
    assertThat(get(inspector.listPrefix(name, "", 10))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void handOverAndRevocation(Caller caller) {
    LeaseProvider leases = provider(caller);
    Lease holder = holdOnTheLeader();
    Lease waiter = leases.lease(settings("me"));
    CompletableFuture<LeaseLost> lost = new CompletableFuture<>();
    var _ = waiter.onLost(lost::complete);

    CompletionStage<Boolean> granted = waiter.acquire(LONG);
    awaitWaiter();
    get(holder.release());
    assertThat(get(granted)).isTrue();

    long token = waiter.fencingToken().orElseThrow();
    assertThat(get(leader.inspector().revokeUnsafely(name, token, "test"))).isTrue();
    assertThat(lost).succeedsWithin(LIMIT);

    token = holdOnTheLeader().fencingToken().orElseThrow();
    assertThat(get(leases.inspector().revoke(name, token, "test"))).isTrue();
  }

  /** A remote client with a watch commits every 4 s, so only the embedded case is strict. */
  @ParameterizedTest
  @EnumSource
  void watchReportsItsInitialStateAndChanges(Caller caller) {
    List<LeaseEvent.Kind> seen = new CopyOnWriteArrayList<>();
    watch = provider(caller).inspector().watch(name, event -> seen.add(event.kind()));
    eventually(() -> seen.contains(LeaseEvent.Kind.FREE));
    Lease holder = holdOnTheLeader();
    eventually(() -> seen.contains(LeaseEvent.Kind.GRANTED));
    get(holder.release());
    eventually(() -> seen.contains(LeaseEvent.Kind.RELEASED));
  }

  @ParameterizedTest
  @EnumSource
  void timedLeaseAndHandOverAtItsExpiry(Caller caller) {
    LeaseProvider leases = provider(caller);
    TimedLease timed = leases.timedLease(name, "timed").orElseThrow();

    assertThat(get(timed.acquire(LONG))).isTrue();
    get(timed.release());
    assertThat(get(timed.acquire(LONG))).isTrue();
    CompletionStage<Boolean> granted = leases.lease(settings("me")).acquire(LONG);
    awaitWaiter();
    assertThat(get(timed.expireAfter(Duration.ofSeconds(1)))).isTrue();
    assertThat(get(granted)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void locksAndPermits(Caller caller) {
    LeaseProvider leases = provider(caller);
    get(
        get(LeaseScope.acquireAllAsync(leases, List.of(name + "a", name + "b"), LONG, LONG))
            .release());

    ReadWriteLease lock = ReadWriteLease.of(leases, settings("me"));
    LeaseScope written = get(ReadWriteLease.of(leader, settings("other")).acquireWriteAsync(LONG));
    CompletionStage<LeaseScope> read = lock.acquireReadAsync(LONG);
    get(written.release());
    get(get(read).release());
    get(get(lock.acquireWriteAsync(LONG)).release());

    LeaseSettings pool = settings("me").withName(name + "pool");
    LeaseSemaphore permits = LeaseSemaphore.of(leases, pool, 1);
    get(get(permits.acquireAsync(Duration.ZERO)).release());
    Permit taken = get(LeaseSemaphore.of(leader, pool.withOwner("other"), 1).acquireAsync(LONG));
    CompletionStage<Permit> next = permits.acquireAsync(LONG);
    get(taken.release());
    assertThat(get(next).checkAlive()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void singletonAndPartitions(Caller caller) {
    LeaseProvider leases = provider(caller);
    Lease holder = holdOnTheLeader();
    try (Singleton singleton =
        Singleton.builder(leases, settings("me"))
            .start(context -> context.sleep(ChronoUnit.FOREVER.getDuration()))) {
      awaitWaiter();
      get(holder.release());
      eventually(() -> singleton.fencingToken().isPresent());
    }
    try (Partitions partitions =
        Partitions.builder(leases, settings("me"), 2)
            .start(context -> context.sleep(ChronoUnit.FOREVER.getDuration()))) {
      eventually(() -> partitions.owned().size() == 2);
    }
  }

  @Test
  void closingClientHandsItsLeaseOver() {
    var held = provider(Caller.REMOTE).lease(settings("client"));
    held.releaseOnClose();
    assertThat(get(held.acquire())).isTrue();
    CompletionStage<Boolean> granted = follower.lease(settings("me")).acquire(LONG);
    awaitWaiter();

    remote.close();

    assertThat(get(granted)).isTrue();
  }

  /** These checks have short timeouts of their own, so they are repeated on a busy machine. */
  @ParameterizedTest
  @EnumSource
  void healthStatusAndBackup(Caller caller) {
    provider(caller);
    ClusterAdmin admin = caller == Caller.REMOTE ? remote.admin() : follower.admin();

    eventually(() ->
        caller == Caller.REMOTE ? get(remote.health()).serves() : get(follower.health()).serves());
    eventually(() ->
        get(admin.status()).members().stream()
            .allMatch(member -> member.health().filter(its -> its.serves()).isPresent()));
    eventually(
        () -> get(admin.backup(root.resolve("backup-" + UUID.randomUUID()))).majorityConfirmed());
  }

  @ParameterizedTest
  @EnumSource
  void snapshotAndDigestAfterAnEntryWithoutEvents(Caller caller) {
    LeaseProvider leases = provider(caller);
    ClusterAdmin admin = caller == Caller.REMOTE ? remote.admin() : follower.admin();
    Lease holder = holdOnTheLeader();
    assertThat(get(leases.inspector().find(name))).isPresent();
    assertThat(get(holder.acquire())).isTrue(); // Only confirms the grant.
    long index = leader.status().appliedIndex();

    assertThat(get(admin.digestAt("follower", index)).index()).isGreaterThanOrEqualTo(index);
    assertThat(get(admin.snapshot("follower"))).isGreaterThanOrEqualTo(index);
  }

  @Test
  void membersAndLeadershipChange() {
    Member added = new Member("added", HostPort.LOOPBACK, FreePorts.next());
    List<Member> members =
        Stream.concat(follower.status().members().stream(), Stream.of(added)).toList();
    try (RaftLeases joining = RaftLeases.start(quiet("added", members).withBootstrap(false))) {
      get(follower.admin().addMember(added));
      assertThat(get(joining.inspector().find(name))).isEmpty();
      get(follower.admin().removeMember("added"));
    }
    for (String next : List.of("server", "leader")) {
      assertThat(get(follower.admin().transferLeadership(next))).isTrue();
      assertThat(get(follower.inspector().find(name))).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void httpHold(boolean withRequestId) {
    String hold = holdOf(get(acquireHold(withRequestId, "0s")));
    if (withRequestId) {
      assertThat(holdOf(get(acquireHold(true, "0s")))).isEqualTo(hold);
    }
    assertThat(get(post("renew", hold)).get("alive").asBoolean()).isTrue();
    assertThat(get(NodeClient.of(server.http()).listPrefix(name))).hasSize(1);
    assertThat(get(post("release", hold)).get("released").asBoolean()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void httpHoldIsDeniedAndThenHandedOver(boolean withRequestId) {
    Lease holder = holdOnTheLeader();
    assertThat(get(acquireHold(withRequestId, "0s")).get("acquired").asBoolean()).isFalse();

    CompletionStage<JsonNode> granted = acquireHold(withRequestId, "1m");
    awaitWaiter();
    get(holder.release());

    assertThat(get(granted).get("acquired").asBoolean()).isTrue();
  }

  @Test
  void httpLeaseThatTheNodeRenews() {
    JsonNode grant = get(post("acquire", "{'owner':'me','ttl':'1h','renewal':'node'}"));

    assertThat(grant.get("acquired").asBoolean()).isTrue();
    assertThat(get(post("release", "{'owner':'me'}")).get("released").asBoolean()).isTrue();
  }

  /** Also shows that the cluster is as idle as the other tests assume. */
  @ParameterizedTest
  @EnumSource
  void renewalsAreNotAnnouncedEvenWithAWatch(Caller caller) {
    LeaseProvider leases = provider(caller);
    Lease lease = leases.lease(settings("me").withRenewalInterval(Duration.ofMillis(1_200)));
    watch = leases.inspector().watch(name, _ -> {});
    try {
      assertThat(get(lease.acquire())).isTrue();

      await()
          .during(Duration.ofSeconds(2))
          .atMost(LIMIT)
          .until(() -> follower.status().appliedIndex() < leader.status().appliedIndex());
    } finally {
      get(lease.release());
    }
  }

  private LeaseProvider provider(Caller caller) {
    if (caller == Caller.EMBEDDED) {
      return follower;
    }
    remote =
        RemoteLeases.connect(
            RemoteLeasesConfig.of("test", HostPort.LOOPBACK + ":" + clientPort)
                .withoutDiscovery()
                .withRequestTimeout(LONG)
                .withSessionTtl(LONG));
    return remote;
  }

  private LeaseSettings settings(String owner) {
    return LeaseSettings.of(name, owner, LONG);
  }

  private Lease holdOnTheLeader() {
    Lease lease = leader.lease(settings("holder"));
    assertThat(get(lease.acquire())).isTrue();
    return lease;
  }

  private void awaitWaiter() {
    eventually(() -> get(leader.inspector().find(name)).orElseThrow().waiters() > 0);
  }

  private CompletionStage<JsonNode> acquireHold(boolean withRequestId, String wait) {
    return post(
        "acquire",
        "{'owner':'me','ttl':'1h','renewal':'caller','wait':'%s'%s}"
            .formatted(wait, withRequestId ? ",'requestId':'" + name + "'" : ""));
  }

  private static String holdOf(JsonNode grant) {
    return "{'holdId':%s}".formatted(grant.required("holdId"));
  }

  private CompletionStage<JsonNode> post(String action, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(server.http().uri().resolve("/leases/" + name + "/" + action))
            .POST(BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    return HTTP.sendAsync(request, BodyHandlers.ofString())
        .thenApply(response -> {
          assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
          return Wire.read(response.body(), JsonNode.class);
        });
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(LIMIT).until(condition);
  }

  private static <T> T get(CompletionStage<T> call) {
    assertThat(call).succeedsWithin(LIMIT);
    return call.toCompletableFuture().join();
  }
}
