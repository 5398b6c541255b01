package io.leasehold.store;

import static org.awaitility.Awaitility.await;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.testing.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;

/**
 * A cluster in this JVM on loopback, by default of three nodes. Their data directories share a
 * root.
 */
final class StoreCluster implements AutoCloseable {

  static final Duration LIMIT = Waits.LIMIT;

  // Ratis threads die with an exception when their log is closed. That must not fail an unrelated
  // wait in this JVM.
  static {
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
  }

  private final String name;
  private final Path root;
  private final UnaryOperator<StoreConfig> settings;
  private final List<Member> members;
  private final Map<String, StoreNode> running = new TreeMap<>();

  /** Starts no node. */
  StoreCluster(String name, Path root, List<Member> members, UnaryOperator<StoreConfig> settings) {
    this.name = name;
    this.root = root;
    this.members = members;
    this.settings = settings;
  }

  static StoreCluster start(Path root) {
    return start(root, config -> config);
  }

  static StoreCluster start(Path root, UnaryOperator<StoreConfig> settings) {
    return start(root, FreeMembers.three(), settings);
  }

  static StoreCluster start(Path root, List<Member> members, UnaryOperator<StoreConfig> settings) {
    StoreCluster cluster = new StoreCluster("test", root, members, settings);
    cluster.startAll();
    return cluster;
  }

  static StoreCluster start(String name, Path root, List<Member> members) {
    StoreCluster cluster = new StoreCluster(name, root, members, config -> config);
    cluster.startAll();
    return cluster;
  }

  /** Starts the members prefix1 to prefix3, for concurrent tests that share the log or a hook. */
  static StoreCluster startNamed(String prefix, Path root, UnaryOperator<StoreConfig> settings) {
    return start(
        root, Stream.of(1, 2, 3).map(i -> FreeMembers.named(prefix + i)).toList(), settings);
  }

  List<Member> members() {
    return members;
  }

  Member member(String id) {
    return members.stream().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
  }

  /** Deletes a directory recursively. */
  static void delete(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }

  Path folder(String id) {
    return root.resolve(id);
  }

  StoreConfig config(String id) {
    return settings.apply(StoreConfig.of(name, id, members, folder(id)));
  }

  StoreNode start(String id) {
    return start(id, UnaryOperator.identity());
  }

  StoreNode start(String id, UnaryOperator<StoreConfig> own) {
    StoreNode node = StoreNode.start(own.apply(config(id)));
    running.put(id, node);
    return node;
  }

  void startAll() {
    members.forEach(member -> start(member.id()));
  }

  void stop(String id) {
    StoreNode node = running.remove(id);
    if (node != null) {
      node.close();
    }
  }

  /** Restarts a member with an empty data directory. */
  StoreNode wipe(String id) throws IOException {
    stop(id);
    delete(folder(id));
    return start(id);
  }

  /** Stops all nodes in parallel, which is faster than stopping them in turn. */
  void stopAll() {
    CompletableFuture.allOf(
            running.values().stream()
                .map(node -> CompletableFuture.runAsync(node::close))
                .toArray(CompletableFuture[]::new))
        .join();
    running.clear();
  }

  List<StoreNode> nodes() {
    return List.copyOf(running.values());
  }

  StoreNode node(String id) {
    StoreNode node = running.get(id);
    if (node == null) {
      throw new IllegalStateException(id + " is not running");
    }
    return node;
  }

  /** Waits until a member has its Raft server. */
  RaftServer.Division division(String id) {
    return await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .until(() -> RaftPort.divisionOf(node(id)), Optional::isPresent)
        .orElseThrow();
  }

  /** Waits until the running nodes agree on a running leader. */
  StoreNode leader() {
    return await("the nodes agree on a leader")
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(10))
        .until(this::agreedLeader, Optional::isPresent)
        .orElseThrow();
  }

  private Optional<StoreNode> agreedLeader() {
    List<Optional<String>> leaders =
        running.values().stream().map(node -> node.status().leader()).distinct().toList();
    return leaders.size() == 1
        ? leaders.getFirst().flatMap(id -> Optional.ofNullable(running.get(id)))
        : Optional.empty();
  }

  StoreNode follower() {
    String leader = leader().node();
    return running.values().stream()
        .filter(node -> !node.node().equals(leader))
        .findFirst()
        .orElseThrow();
  }

  /** Waits until one node has reached the current applied index of another. */
  void awaitSameIndex(StoreNode behind, StoreNode ahead) {
    long index = ahead.status().appliedIndex();
    await(behind.node() + " has caught up to index " + index)
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> behind.status().appliedIndex() >= index);
  }

  /** Proposes a batch and retries until it gets a reply, for at most twice {@link #LIMIT}. */
  static BatchReply propose(StoreNode node, Batch batch) {
    long start = System.nanoTime();
    for (int attempt = 0; System.nanoTime() - start < 2 * LIMIT.toNanos(); attempt++) {
      Optional<BatchReply> reply = attempt(node, batch, attempt);
      if (reply.isPresent()) {
        return reply.get();
      }
      await("the node knows a leader before the next attempt")
          .atMost(LIMIT)
          .pollDelay(Duration.ofMillis(20))
          .pollInterval(Duration.ofMillis(20))
          .until(() -> node.status().leader().isPresent());
    }
    throw new AssertionError("no reply within " + LIMIT.multipliedBy(2));
  }

  /** Proposes a batch once. Returns empty if that fails or takes more than a second. */
  static Optional<BatchReply> attempt(StoreNode node, Batch batch, int attempt) {
    try {
      return Optional.of(get(node.propose(batch, attempt), Duration.ofSeconds(1)));
    } catch (ExecutionException | TimeoutException _) {
      return Optional.empty();
    }
  }

  static <T> T get(CompletionStage<T> stage, Duration limit)
      throws ExecutionException, TimeoutException {
    try {
      return stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Reads the checkpoints as a client does: after a commit. */
  static CheckpointPage checkpoints(StoreNode node) throws ExecutionException, TimeoutException {
    LeaseStore.Reading table = get(node.readAt(propose(node, Placeholders.PROBE).index()), LIMIT);
    return table.checkpoints(List.of(""), "", 100);
  }

  /** A minimal protocol client: one session that numbers its batches. */
  static final class Client {
    private final SessionId session;
    private long sequence;

    Client(long id) {
      session = new SessionId(id, id);
    }

    SessionId id() {
      return session;
    }

    Batch batch(Command... commands) {
      return Batch.of(session, ++sequence, List.of(commands));
    }

    BatchReply open(StoreNode node, Duration ttl) {
      BatchReply opened = propose(node, batch(new Command.OpenSession(node.node(), ttl.toNanos())));
      sequence = opened.index();
      return opened;
    }

    BatchReply call(StoreNode node, Command... commands) {
      return propose(node, batch(commands));
    }

    /** Opens the session, and acquires a lease in it. */
    BatchReply hold(StoreNode node, String name, Duration ttl) {
      open(node, ttl);
      return call(node, acquire(name, ttl, 1));
    }
  }

  /** Returns the token that a batch's first command was granted. */
  static long token(BatchReply reply) {
    return ((Reply.Granted) reply.replies().getFirst()).token();
  }

  static Command.Acquire acquire(String name, Duration ttl, long acquisitionId) {
    return new Command.Acquire(name, "owner", ttl.toNanos(), acquisitionId, false, false);
  }

  @Override
  public void close() {
    stopAll();
  }
}
