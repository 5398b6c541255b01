package io.leasehold.raft.runtime;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.StoreLock;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.LeaseStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * A member's calls and holders while its Raft server or its disk is blocked. A lock stays held
 * until all checks have passed, so a call that waits for it fails the test at any speed.
 */
@Execution(ExecutionMode.CONCURRENT)
final class BlockedStoreIT {

  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration TTL = Duration.ofSeconds(6);
  private static final Duration LONG_TTL = Duration.ofMinutes(5);

  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final List<RaftLeases> nodes = new ArrayList<>();

  private Duration requestTimeout = TIMEOUT;

  @TempDir private Path root;

  /** The member that is blocked. */
  private RaftLeases member;

  @AfterEach
  void closeNodes() {
    Nodes.close(nodes);
    // A blocked close continues in the background, and still uses the data directory.
    Nodes.await("the data directory is unlocked")
        .ignoreExceptions()
        .until(() -> {
          try (FileChannel file =
              FileChannel.open(root.resolve("n1/node.lock"), StandardOpenOption.WRITE)) {
            return file.tryLock() != null;
          }
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"LOG_READ", "LOG_WRITE", "LOG_SEGMENTS", "LOG_QUEUE", "SERVER_MONITOR"})
  void noCallWaitsForALockOfTheLeader(StoreLock lock) {
    startThree(0);
    checkAllCalls(lock);
  }

  @ParameterizedTest
  @EnumSource(names = {"LOG_READ", "LOG_WRITE", "LOG_SEGMENTS", "LOG_QUEUE", "SERVER_MONITOR"})
  void noCallWaitsForALockOfAFollower(StoreLock lock) {
    startThree(1);
    checkAllCalls(lock);
  }

  private void checkAllCalls(StoreLock lock) {
    Lease released = acquire(member, "released", LONG_TTL);
    Holder holder = new Holder();
    try (Subscription _ = lock.hold(store(member))) {
      CompletableFuture<Void> succession = holder.contend(nodes.get(2));
      Map<String, CompletionStage<?>> calls = returns(() -> leaseCalls(released));
      calls.putAll(returns(this::adminCalls));
      assertAllEnd(calls);

      NodeHealth health = result(member::health);
      assertThat(health.serves()).isFalse();
      assertThat(health.needsRestart()).isFalse();
      if (lock != StoreLock.SERVER_MONITOR) {
        awaitHealth("is blocked");
      }
      scrape();
      assertThat(succession).succeedsWithin(LIMIT);
      holder.assertKeptOrNotifiedOnce();
      closeMember();
    }
  }

  @Test
  void blockedFollowerSendsCombinedEntriesToTheNewLeader() {
    requestTimeout = LIMIT.dividedBy(2);
    startThree(1);
    try (Subscription _ = StoreLock.SERVER_MONITOR.hold(store(member))) {
      Nodes.makeLeader(nodes.get(2));

      List<CompletableFuture<Boolean>> grants =
          IntStream.range(0, 40)
              .mapToObj(i -> member.timedLease("timed-" + i, "holder").orElseThrow())
              .map(lease -> lease.acquire(LONG_TTL).exceptionally(_ -> false))
              .map(CompletionStage::toCompletableFuture)
              .toList();

      assertThat(grants.stream().filter(grant -> result(() -> grant)).count()).isEqualTo(40);
      // Retries that happen to be sent alone would also get through, but only slowly.
      Nodes.await("a first attempt reaches the new leader")
          .until(() ->
              result(() ->
                  store(member)
                      .propose(Placeholders.PROBE, 0)
                      .handle((_, failure) -> failure == null)));
    }
  }

  @Test
  void holderOnTheOnlyMemberIsNotifiedOnceAndTheMemberRecovers() {
    start("n1");
    Holder holder = new Holder();
    try (Subscription _ = StoreLock.LOG_READ.hold(store(member))) {
      Nodes.await("the holder is notified")
          .until(() -> !holder.losses.isEmpty() && holder.cancelled.get());
      awaitHealth("is blocked");
    }
    Nodes.await("the warning ends").until(() -> member.status().warning().isEmpty());
    acquire(member, "later", TTL);
    assertThat(holder.losses).hasSize(1);
  }

  @Test
  void noCallWaitsForTheFilesOfAFollower() {
    startThree(1);
    Lease lease = acquire(member, "kept", LONG_TTL);
    List<LeaseEvent> events = new CopyOnWriteArrayList<>();
    try (Subscription _ = StoreLock.VOTE_FILE.hold(store(member));
        Subscription _ = StoreLock.SNAPSHOT_FILES.hold(store(member));
        Subscription _ = StoreLock.TABLE.hold(store(member))) {
      var unusedDigest =
          returns(() ->
              RaftLeases.internalsOf(member)
                  .administer(replica -> replica.digestAt(0))); // has no timeout
      var unusedWatch = returns(() -> member.inspector().watch("kept", events::add));
      assertAllEnd(
          returns(() ->
              Map.of(
                  "snapshot",
                  RaftLeases.internalsOf(member).administer(LeaseStore::snapshot),
                  "find",
                  member.inspector().find("kept"),
                  "status",
                  member.admin().status())));
      scrape();
      assertRenews(lease);
    }
    Nodes.await("the watch starts").until(() -> !events.isEmpty());
  }

  @Test
  void leaderCommitsWhileTheCheckOfItsFilesIsBlocked() {
    start("n1");
    try (Subscription _ = StoreLock.VOTE_FILE.hold(store(member))) {
      assertTimerWorks();
      acquire(member, "later", LONG_TTL);
    }
  }

  @Test
  void leadersTimeoutsDoNotWaitForAnExpiryScan() {
    start("n1");
    acquire(member, "expiring", TIMEOUT);
    try (Subscription _ = StoreLock.TABLE.hold(store(member))) {
      assertTimerWorks();
      assertTimerWorks(); // The scan has begun by now.
    }
  }

  /** Takes at least {@link #TIMEOUT}. */
  private void assertTimerWorks() {
    assertAllEnd(
        Map.of(
            "digest",
            returns(() ->
                RaftLeases.internalsOf(member)
                    .administer(replica -> replica.digestAt(Long.MAX_VALUE)))));
  }

  @Test
  void followerWithAFullLogQueueKeepsItsLeaseAfterAReadTimesOut() {
    startThree(1);
    Lease lease = acquire(member, "kept", LONG_TTL);
    try (Subscription _ = StoreLock.LOG_SYNC.hold(store(member))) {
      Nodes.await("the log worker's queue is full")
          .atMost(LONG_TTL)
          .until(() -> {
            commitEntries(500);
            return StoreLock.waitsForLogQueue(store(member));
          });

      assertThat(awaitFailure(returns(() -> member.inspector().find("kept")), LIMIT))
          .isInstanceOf(LeaseException.class);

      awaitHealth("disk");
      scrape();
      assertRenews(lease);
    }
  }

  private void commitEntries(int count) {
    Stream.generate(() -> store(nodes.get(1)).propose(Placeholders.PROBE, 0).toCompletableFuture())
        .limit(count)
        .toList()
        .forEach(entry -> Futures.awaitUninterruptibly(entry, LIMIT));
  }

  @Test
  void leaderWithABlockedConsoleKeepsItsLeaseThroughItsSuccessor() {
    startThree(0);
    Lease lease = acquire(member, "kept", LONG_TTL);
    try (BlockedConsole console = new BlockedConsole(store(member))) {
      AtomicLong names = new AtomicLong();
      Nodes.await("the log rolls a segment")
          .until(() ->
              returns(() -> {
                for (int i = 0; i < 50; i++) {
                  var _ =
                      member
                          .lease(
                              settings("filler-" + names.incrementAndGet(), LONG_TTL)
                                  .withValue("x".repeat(1_000)))
                          .acquire();
                }
                return console.reached;
              }));

      assertRenews(lease);
      awaitHealth("is blocked");
    }
  }

  private Map<String, CompletionStage<?>> leaseCalls(Lease held) {
    LeaseInspector inspector = member.inspector();
    Map<String, CompletionStage<?>> calls = new LinkedHashMap<>();
    calls.put("acquire", member.lease(settings("a", TTL)).acquire());
    calls.put("waiting acquire", member.lease(settings("b", TTL)).acquire(TIMEOUT));
    calls.put("release", held.release());
    TimedLease timed = member.timedLease("timed", "holder").orElseThrow();
    calls.put("timed acquire", timed.acquire(TTL));
    calls.put("timed expiry", timed.expireAfter(TTL));
    calls.put("timed release", timed.release());
    calls.put(
        "hold",
        RaftLeases.internalsOf(member)
            .holds()
            .orElseThrow()
            .acquire(settings("c", TTL), Duration.ZERO, Optional.empty()));
    calls.put("find", inspector.find("a"));
    calls.put("list", inspector.list());
    calls.put("page", inspector.listPrefix("", "", 1));
    calls.put("revoke", inspector.revoke("a", 1, "test"));
    calls.put("unsafe revoke", inspector.revokeUnsafely("a", 1, "test"));
    var unusedWatch = inspector.watchAll(_ -> {});
    member.onLeaderChange(_ -> {}).close();
    return calls;
  }

  /** The membership changes have no effect, so that the other members keep their quorum. */
  private Map<String, CompletionStage<?>> adminCalls() {
    ClusterAdmin admin = member.admin();
    Map<String, CompletionStage<?>> calls = new LinkedHashMap<>();
    calls.put("health", member.health());
    calls.put("status", admin.status());
    calls.put("transfer", admin.transferLeadership("n2"));
    calls.put("add", admin.addMember(member.status().members().getFirst()));
    calls.put("remove", admin.removeMember("unknown").exceptionally(_ -> null));
    calls.put("snapshot", admin.snapshot("n1"));
    calls.put("digest", admin.digestAt("n1", Long.MAX_VALUE));
    calls.put("backup", admin.backup(root.resolve("backup")));
    return calls;
  }

  private static void assertAllEnd(Map<String, CompletionStage<?>> calls) {
    calls.forEach((name, call) ->
        assertThat(
                call.handle((_, failure) -> {
                  if (failure != null) {
                    assertThat(Futures.unwrap(failure)).isInstanceOf(LeaseException.class);
                  }
                  return name;
                }))
            .as(name)
            .succeedsWithin(LIMIT));
  }

  /** Every batch of a session renews its leases. */
  private void assertRenews(Lease lease) {
    acquire(member, "renewal", LONG_TTL);
    assertThat(lease.checkAlive()).isTrue();
  }

  private void scrape() {
    assertThat(returns(meters::getMetersAsString)).contains("leasehold");
  }

  private void awaitHealth(String reason) {
    Nodes.await("the status has a warning")
        .until(() ->
            returns(member::status).warning().filter(text -> text.contains(reason)).isPresent());
    assertThat(result(member::health).reason()).contains(reason);
  }

  private void closeMember() {
    assertThat(CompletableFuture.runAsync(member::close, BlockedStoreIT::onNewThread))
        .as("close")
        .succeedsWithin(LIMIT);
  }

  private void startThree(int leader) {
    start("n1", "n2", "n3");
    Nodes.makeLeader(nodes.get(leader));
    Nodes.awaitServing(member);
  }

  private void start(String... ids) {
    List<Member> members = Stream.of(ids).map(FreeMembers::named).toList();
    for (String id : ids) {
      MemberConfig config =
          MemberConfig.of("test", id, members, root.resolve(id))
              .withRequestTimeout(requestTimeout)
              .withReadTimeout(TIMEOUT)
              .withCloseTimeout(Duration.ofMillis(200))
              .withStoreCloseTimeout(Duration.ofMillis(200));
      nodes.add(RaftLeases.builder(config).meters(meters).start());
    }
    member = nodes.getFirst();
    nodes.forEach(Nodes::awaitServing);
  }

  private static StoreNode store(RaftLeases node) {
    return RaftLeases.internalsOf(node).store().store();
  }

  private static LeaseSettings settings(String name, Duration ttl) {
    return LeaseSettings.of(name, "holder", ttl).withAcquireRetries(1);
  }

  private static Lease acquire(RaftLeases node, String name, Duration ttl) {
    Lease lease = node.lease(settings(name, ttl));
    Nodes.await(name + " is acquired")
        .until(() -> result(() -> lease.acquire().exceptionally(_ -> false)));
    return lease;
  }

  private static <T> T result(Supplier<CompletionStage<T>> call) {
    CompletableFuture<T> result = returns(call).toCompletableFuture();
    assertThat(result).as("the call completes").succeedsWithin(LIMIT);
    return result.join();
  }

  private static <T> T returns(Supplier<T> call) {
    CompletableFuture<T> returned =
        CompletableFuture.supplyAsync(call, BlockedStoreIT::onNewThread);
    assertThat(returned).as("the call returns").succeedsWithin(LIMIT);
    return returned.join();
  }

  private static void onNewThread(Runnable task) {
    Threads.daemon("application", task).start();
  }

  /** A lease and a singleton on the member that will be blocked. */
  private final class Holder {

    private final Lease lease = acquire(member, "lease", TTL);
    private final List<LeaseLost> losses = new CopyOnWriteArrayList<>();
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private final CompletableFuture<SingletonContext> running = new CompletableFuture<>();

    Holder() {
      lease.onLost(losses::add);
      var _ =
          Singleton.builder(member, settings("singleton", TTL))
              .shutdownGrace(Duration.ZERO) // Only an interrupt ends this task.
              .start(context -> {
                context.onCancel(() -> cancelled.set(true));
                running.complete(context);
                new CountDownLatch(1).await();
              });
      assertThat(running).succeedsWithin(LIMIT);
    }

    /** Fails if another member is granted either lease before the notification. */
    CompletableFuture<Void> contend(RaftLeases other) {
      return CompletableFuture.allOf(
          contend(other, "lease", () -> assertThat(losses).hasSize(1)),
          contend(other, "singleton", () -> assertThat(cancelled).isTrue()));
    }

    private CompletableFuture<Void> contend(RaftLeases other, String name, Runnable onGrant) {
      return other
          .lease(LeaseSettings.of(name, "successor", TTL))
          .acquire(TTL.plus(TIMEOUT))
          .thenAccept(granted -> {
            if (granted) {
              onGrant.run();
            }
          })
          .exceptionallyCompose(failure ->
              Futures.unwrap(failure) instanceof LeaseException
                  ? contend(other, name, onGrant)
                  : CompletableFuture.failedFuture(failure))
          .toCompletableFuture();
    }

    void assertKeptOrNotifiedOnce() {
      Nodes.await("the holder is notified of exactly its losses")
          .untilAsserted(() -> {
            assertThat(losses).hasSize(lease.checkAlive() ? 0 : 1);
            assertThat(cancelled.get()).isNotEqualTo(running.join().checkAlive());
          });
    }
  }

  /** Blocks one member's line about a new segment, which Ratis writes under its locks. */
  private static final class BlockedConsole extends UnsynchronizedAppenderBase<ILoggingEvent>
      implements AutoCloseable {

    private final Logger logger =
        (Logger)
            LoggerFactory.getLogger(
                "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker");
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final String member;
    private volatile boolean reached;

    BlockedConsole(StoreNode node) {
      member = StoreLock.server(node).getMemberId().toString();
      start();
      logger.setLevel(Level.INFO);
      logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
      String line = event.getFormattedMessage();
      if (line.startsWith(member) && line.contains("Rolling segment")) {
        reached = true;
        closed.join();
      }
    }

    @Override
    public void close() {
      closed.complete(null);
      logger.detachAppender(this);
      logger.setLevel(null);
    }
  }
}
