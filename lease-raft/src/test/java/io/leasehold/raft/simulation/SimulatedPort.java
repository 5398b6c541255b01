package io.leasehold.raft.simulation;

import io.leasehold.Subscription;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Overload;
import io.leasehold.store.member.port.clients.Backend;
import io.leasehold.store.member.port.clients.InMemoryPort;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;

/** A member's client port in one run of its process. */
final class SimulatedPort implements Backend {

  static final String CLUSTER = "simulated";

  private final SimulatedStore store;
  private final SimulatedReplica replica;
  private final InMemoryPort port;
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /**
   * The unsent messages by connection number. Sorting them keeps runs deterministic, because the
   * port notifies its clients in hash order.
   */
  private final TreeMap<Integer, List<Runnable>> output = new TreeMap<>();

  private final TreeMap<Long, CompletableFuture<BatchReply>> forwarded = new TreeMap<>();
  private final TreeMap<Integer, Runnable> resets = new TreeMap<>();
  private Duration replyDelay = Duration.ZERO;

  /** Completes when the members have spent a batch's CPU time. */
  Function<Batch, CompletableFuture<Void>> logCost = _ -> CompletableFuture.completedFuture(null);

  /** Receives each response when the port sends it. */
  Consumer<Response> tap = _ -> {};

  private long proposals;
  private int connections;

  SimulatedPort(SimulatedStore store, SimulatedReplica replica, Supplier<Duration> commitTime) {
    this.store = store;
    this.replica = replica;
    this.port =
        new InMemoryPort(
            CLUSTER,
            replica.node(),
            this,
            this::execute,
            replica.process(),
            new Overload(commitTime, replica.process()));
    var _ = store.watch(new Abandoner());
  }

  /** Like the real proposer, fails the attempts that went to the previous leader. */
  private final class Abandoner implements LeaseStore.Watcher {
    @Override
    public void applied(long index, List<Event> events) {}

    @Override
    public void replaced(long index) {}

    @Override
    public void leaderChanged(Optional<String> leader) {
      if (leader.isPresent()) {
        ProposeException abandoned = new ProposeException("the leader has changed", false, null);
        List.copyOf(forwarded.values())
            .forEach(attempt -> attempt.completeExceptionally(abandoned));
      }
    }
  }

  CompletableFuture<Void> drain() {
    return port.drain();
  }

  /** Acts as if a snapshot had replaced the table. */
  void skipEvents() {
    port.skipEventsUpTo(replica.applied());
  }

  void delayReplies(Duration delay) {
    replyDelay = delay;
  }

  int connected() {
    return port.connected();
  }

  /** Ends the process, whose operating system resets its connections. */
  void kill() {
    process().kill();
    resets.values().forEach(Runnable::run);
  }

  SimulatedProcess process() {
    return replica.process();
  }

  ServerCall.Listener<Request> accept(Consumer<Response> responses, Runnable onClose) {
    int connection = connections++;
    resets.put(connection, onClose);
    return port.accept(
        response -> {
          tap.accept(response);
          write(connection, () -> responses.accept(response));
        },
        () -> write(connection, onClose));
  }

  /** Runs tasks in submission order, which {@link SimulatedProcess#execute} does not guarantee. */
  private void execute(Runnable task) {
    tasks.add(task);
    process().execute(() -> tasks.remove().run());
  }

  private void write(int connection, Runnable send) {
    if (output.isEmpty()) {
      execute(() -> {
        output.values().forEach(sends -> sends.forEach(Runnable::run));
        output.clear();
      });
    }
    output.computeIfAbsent(connection, _ -> new ArrayList<>()).add(send);
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, Duration maxDelay) {
    CompletableFuture<BatchReply> reply =
        logCost
            .apply(batch)
            .thenCompose(_ -> store.proposeCombined(batch, 0, maxDelay))
            .thenCompose(this::delayed);
    long number = proposals++;
    forwarded.put(number, reply);
    return reply.whenComplete((_, _) -> forwarded.remove(number));
  }

  private CompletableFuture<BatchReply> delayed(BatchReply reply) {
    CompletableFuture<BatchReply> result = new CompletableFuture<>();
    if (replyDelay.isZero()) {
      result.complete(reply);
    } else {
      var _ = process().schedule(replyDelay, () -> result.complete(reply));
    }
    return result;
  }

  @Override
  public Optional<String> clusterId() {
    return Optional.of(CLUSTER);
  }

  @Override
  public CompletionStage<LeaseStore.Reading> readAt(long index) {
    return store.readAt(index);
  }

  @Override
  public CompletionStage<Long> confirmRead() {
    return store.confirmRead();
  }

  @Override
  public Subscription watch(LeaseStore.Watcher watcher) {
    return store.watch(watcher);
  }

  @Override
  public StoreStatus status() {
    return store.status();
  }

  @Override
  public StoreState state() {
    return replica.table().state();
  }

  @Override
  public Optional<String> clientAddress(String member) {
    return Optional.of(SimulatedDialer.address(member).toString());
  }

  @Override
  public Usage usage(SessionRange client) {
    List<SessionId> own = replica.table().sessionIds(client.id(0), client.id(-1));
    return new Usage(
        replica.applied(),
        own.size(),
        own.stream().mapToInt(id -> replica.table().claims(id).size()).sum());
  }
}
