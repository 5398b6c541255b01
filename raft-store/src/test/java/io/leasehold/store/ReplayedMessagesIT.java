package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.RaftTap.Kind;
import io.leasehold.store.RaftTap.Message;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Seeds;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Records the Raft requests of a real cluster that changes its leaders and members, and delivers
 * them again late. {@link RaftInvariants} must hold after each delivery, and within each append.
 *
 * <p>The seed determines the steps and the choice of requests, but not the servers' timing. {@code
 * -Dseeds=N} runs more seeds. Replies are not replayed, because each is bound to its call.
 */
@ResourceLock(RaftPort.WITHIN_APPEND)
final class ReplayedMessagesIT {

  /** The member that gets every kind of request, and is never removed. */
  private static final String WITNESS = "n4";

  private final RaftInvariants invariants = new RaftInvariants();
  private final RaftTap tap = new RaftTap(this::recorded);
  private final Map<String, StoreNode> running = new ConcurrentSkipListMap<>();
  private final Map<String, StoreConfig> configs = new HashMap<>();
  private final Map<Object, StoreNode> byPeer = new ConcurrentHashMap<>();
  private final Map<Message, Integer> changesBefore = new ConcurrentHashMap<>();
  private final Set<Kind> lateByTermAndMembership = EnumSet.noneOf(Kind.class);
  private final Set<String> replayedMethods = new HashSet<>();
  private final List<Member> members = new ArrayList<>(FreeMembers.three());

  @TempDir Path root;
  private Random steps;
  private Random requests;
  private long sessions;
  private final AtomicInteger changes = new AtomicInteger();

  static LongStream seeds() {
    return Seeds.upTo(Integer.getInteger("seeds", 2));
  }

  @AfterEach
  void stop() {
    CodeInjectionForTesting.remove(RaftPort.WITHIN_APPEND);
    CompletableFuture.allOf(
            running.values().stream()
                .map(node -> CompletableFuture.runAsync(node::close))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void lateRequestsTakeNothingBack(long seed) throws Throwable {
    steps = new Random(seed);
    requests = new Random(steps.nextLong());
    CodeInjectionForTesting.put(
        RaftPort.WITHIN_APPEND,
        (local, _, _) -> {
          Optional.ofNullable(byPeer.get(local)).ifPresent(this::check);
          return true;
        });
    for (Member member : members) {
      start(configure(member));
    }
    write();
    grow();
    transferTo(WITNESS);
    List<Executable> plan =
        new ArrayList<>(
            List.of(
                this::restartUnreachable, this::leaveBehind, this::changeMembers, this::transfer));
    Collections.shuffle(plan, steps);
    plan.add(0, this::partitionLeader);
    plan.add(this::changeMembers);
    plan.add(this::transfer);

    for (Executable step : plan) {
      step.execute();
      write();
      replayToAll();
    }

    assertReplicasAgree();
    assertThat(lateByTermAndMembership).containsExactly(Kind.values());
    assertProtocolIsCovered();
  }

  // Steps

  /** The old leader keeps uncommitted entries, while the others change the membership. */
  private void partitionLeader() throws Exception {
    StoreNode old = leader();
    tap.partition(old.node());
    for (int i = steps.nextInt(4); i >= 0; i--) {
      var _ = old.propose(newSession(), 0);
    }
    until("another member leads", () -> !leader().node().equals(old.node()));
    replayToAll();
    shrink(old.node());
    replayToAll();
    tap.heal();
  }

  /** Without a leader's heartbeats, a restarted member does not know what is committed. */
  private void restartUnreachable() throws Exception {
    changeMembers();
    String id = follower(_ -> true);
    stop(id);
    StoreConfig elsewhere = configs.get(id).withBindPort(FreePorts.next());
    tap.partition(id);
    start(elsewhere);
    List<Message> inOrder = new ArrayList<>(tap.sentTo(id));
    inOrder.removeIf(message -> message.kind() == Kind.HEARTBEAT);
    deliver(id, elsewhere.bindPort(), inOrder);
    replay(id, elsewhere.bindPort());
    stop(id);
    tap.heal();
    start(configs.get(id));
  }

  /** A member misses a membership change and a compaction, and first hears of them late. */
  private void leaveBehind() throws Exception {
    String id = follower(_ -> true);
    tap.partition(id);
    grow();
    write();
    snapshot();
    replay(id, configs.get(id).bindPort());
    tap.heal();
  }

  private void changeMembers() throws Exception {
    if (members.size() == 3 || (members.size() == 4 && steps.nextBoolean())) {
      grow();
    } else {
      shrink(WITNESS);
    }
  }

  /** Adds a member, which starts from a snapshot. */
  private void grow() throws Exception {
    snapshot();
    Member added = FreeMembers.named("n" + (configs.size() + 1));
    members.add(added);
    StoreNode node = start(configure(added));
    until(
        added.id() + " is added",
        () -> {
          StoreCluster.get(leader().addMember(added), LIMIT);
          return true;
        });
    until(added.id() + " serves", () -> node.status().waitsFor().isEmpty());
    changes.incrementAndGet();
  }

  private void shrink(String except) throws Exception {
    String id = follower(member -> !member.equals(WITNESS) && !member.equals(except));
    until(
        id + " is removed",
        () -> {
          StoreNode leader = leader();
          if (leader.status().members().stream().anyMatch(member -> member.id().equals(id))) {
            StoreCluster.get(leader.removeMember(id), LIMIT);
            return true;
          }
          return StoreCluster.attempt(leader, newSession(), 0).isPresent();
        });
    members.removeIf(member -> member.id().equals(id));
    stop(id);
    changes.incrementAndGet();
  }

  private void transfer() {
    transferTo(follower(_ -> true));
  }

  private void transferTo(String id) {
    until(id + " leads", () -> StoreCluster.get(leader().transferLeadership(id), LIMIT));
    until(id + " is ready", () -> StoreCluster.attempt(leader(), newSession(), 0).isPresent());
  }

  private void write() {
    for (int i = steps.nextInt(4); i >= 0; i--) {
      until("a write commits", () -> StoreCluster.attempt(leader(), newSession(), 0).isPresent());
    }
  }

  private void snapshot() {
    until("the leader takes a snapshot", () -> StoreCluster.get(leader().snapshot(), LIMIT) > 0);
  }

  private Batch newSession() {
    return new StoreCluster.Client(++sessions)
        .batch(new Command.OpenSession("n1", Duration.ofMinutes(10).toNanos()));
  }

  // Replay

  private void recorded(Message message) {
    changesBefore.putIfAbsent(message, changes.get());
    invariants.sent(message);
  }

  private void replayToAll() {
    running.keySet().forEach(id -> replay(id, configs.get(id).bindPort()));
  }

  /** Delivers the first and a few other requests of each kind, and a run of consecutive ones. */
  private void replay(String id, int port) {
    List<Message> all = tap.sentTo(id);
    List<List<Message>> runs = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      List<Message> ofKind = all.stream().filter(message -> message.kind() == kind).toList();
      if (!ofKind.isEmpty()) {
        runs.add(ofKind.subList(0, 1));
        runs.add(List.of(ofKind.get(requests.nextInt(ofKind.size()))));
        runs.add(
            ofKind.subList(Math.max(0, ofKind.size() - 1 - requests.nextInt(8)), ofKind.size()));
      }
    }
    Collections.shuffle(runs, requests);
    deliver(id, port, runs.stream().flatMap(List::stream).toList());
  }

  private void deliver(String id, int port, List<Message> messages) {
    StoreNode node = running.get(id);
    try (RaftPort raft = new RaftPort(new Member(id, "127.0.0.1", port))) {
      for (Message message : messages) {
        long term = node.status().term();
        try {
          message.sendTo(raft);
          replayedMethods.add(message.method().getFullMethodName());
          if (message.term() < term
              && changesBefore.getOrDefault(message, Integer.MAX_VALUE) < changes.get()) {
            lateByTermAndMembership.add(message.kind());
          }
        } catch (CompletionException e) {
          assertThat(Status.fromThrowable(e).getCode())
              .as("the server's rejection of %s", message)
              .isEqualTo(Status.Code.INTERNAL);
        }
        check(node);
        assertThat(invariants.violations())
            .as("after a %s of term %s reached %s", message.kind(), message.term(), id)
            .isEmpty();
        assertThat(node.status().failure()).as(id).isEmpty();
      }
    }
  }

  // Checks

  private void check(StoreNode node) {
    RaftPort.divisionOf(node).ifPresent(invariants::check);
  }

  private void assertReplicasAgree() throws Exception {
    until(
        "all replicas have the same table and members",
        () -> {
          Set<TableDigest> digests = new HashSet<>();
          for (StoreNode node : running.values()) {
            digests.add(StoreCluster.get(node.digestAt(0), LIMIT));
            assertThat(node.status().members()).containsExactlyInAnyOrderElementsOf(members);
          }
          return digests.size() == 1;
        });
    running.values().forEach(this::check);
    assertThat(invariants.violations()).isEmpty();
  }

  /** Members neither send nor accept ReadIndex. Any other method must have been replayed. */
  private void assertProtocolIsCovered() {
    var readIndex = RaftServerProtocolServiceGrpc.getReadIndexMethod();
    try (RaftPort port = new RaftPort(configs.get(WITNESS).self())) {
      assertThatThrownBy(() -> port.send(readIndex, ReadIndexRequestProto.getDefaultInstance()))
          .hasMessageContaining("is not offered");
    }
    assertThat(replayedMethods)
        .isEqualTo(
            RaftServerProtocolServiceGrpc.getServiceDescriptor().getMethods().stream()
                .filter(method -> !method.equals(readIndex))
                .map(MethodDescriptor::getFullMethodName)
                .collect(toSet()));
  }

  // The cluster

  private StoreConfig configure(Member member) {
    StoreConfig config = StoreConfig.of("test", member.id(), members, root.resolve(member.id()));
    configs.put(member.id(), config);
    return config;
  }

  private StoreNode start(StoreConfig config) throws ReflectiveOperationException {
    StoreNode node = StoreNode.start(config);
    running.put(config.nodeId(), node);
    RaftServer server = RaftPort.serverOf(node);
    byPeer.put(server.getId(), node);
    tap.attachTo(server);
    // End the streams that were opened before the tap was in place.
    for (StoreNode other : running.values()) {
      RaftPort.divisionOf(other)
          .filter(division -> division.getInfo().isLeader())
          .ifPresent(division -> RatisInternals.dropConnection(division, server.getId()));
    }
    return node;
  }

  private void stop(String id) {
    StoreNode node = running.remove(id);
    byPeer.values().remove(node);
    node.close();
  }

  /** Waits for a leader, and prefers that of the later term. */
  private StoreNode leader() {
    return await("a member leads")
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .until(
            () ->
                running.values().stream()
                    .filter(node -> node.status().role() == StoreStatus.Role.LEADER)
                    .max(Comparator.comparingLong(node -> node.status().term())),
            Optional::isPresent)
        .orElseThrow();
  }

  private String follower(Predicate<String> eligible) {
    String leader = leader().node();
    List<String> ids =
        running.keySet().stream().filter(eligible.and(id -> !id.equals(leader))).toList();
    return ids.get((int) (steps.nextDouble() * ids.size()));
  }

  /** Retries, because a replayed request may start an election at any time. */
  private void until(String what, Callable<Boolean> done) {
    await(what)
        .atMost(LIMIT.multipliedBy(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions()
        .failFast(() -> assertThat(invariants.violations()).isEmpty())
        .until(done);
  }
}
