package io.leasehold.raft.internal.lease;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.AcquireAndList;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.internal.queue.RemoteQueues;
import io.leasehold.internal.queue.TurnListener;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.LeaseStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Linearizable reads, watches and revocation. Thread-safe. */
final class RaftInspector implements LeaseInspector, AcquireAndList, RemoteQueues {

  private static final String READ = "a read of the leases";

  private final ClientContext client;
  private final Transport transport;
  private final WatchGroups watches;
  private final Map<LeaseWatch, String> suspended = new ConcurrentHashMap<>();

  private volatile boolean readFailed;

  RaftInspector(ClientContext client, Transport transport) {
    this.client = client;
    this.transport = transport;
    this.watches = new WatchGroups(client.runtime(), transport);
  }

  @Override
  public CompletionStage<List<LeaseStatus>> list() {
    return onCallbacks(read(Transport.View::all, Stream::toList));
  }

  @Override
  public CompletionStage<List<LeaseStatus>> listPrefix(String prefix, String after, int limit) {
    Arguments.check("prefix", LeaseLimits.faultInPrefix(prefix));
    LeaseInspector.checkPage(after, limit);
    return onCallbacks(read(view -> view.page(prefix, after, limit), Stream::toList));
  }

  /** The listing's barrier normally shares the log entry of the grant (correctness.md, P19). */
  @Override
  public Calls start(Lease lease, Duration maxWait, String prefix, String after, int limit) {
    if (!(lease instanceof RaftLease own) || !own.belongsTo(client)) {
      return AcquireAndList.inTurn(this).start(lease, maxWait, prefix, after, limit);
    }
    Function<Transport.View, CompletionStage<LeaseStore.Moment>> query =
        view -> view.page(prefix, after, limit);
    CompletableFuture<Transport.Barrier> barrier = new CompletableFuture<>();
    CompletionStage<Boolean> granted =
        own.acquire(
            maxWait, acquire -> barrier.complete(client.admin().barrierWith(READ, acquire)));
    CompletableFuture<List<LeaseStatus>> early =
        barrier.thenCompose(sent -> read(sent, query, Stream::toList));
    return new Calls(
        granted,
        () -> {
          Grant grant = own.state().grant();
          // Without a grant, the acquire was refused or is lost, and any linearizable page will do.
          long needed = grant == null ? 0 : grant.grantedIndex();
          return onCallbacks(
              barrier
                  .thenCompose(Transport.Barrier::index)
                  .handle((index, failure) -> failure == null && index >= needed)
                  .thenCompose(covered -> covered ? early : read(query, Stream::toList)));
        });
  }

  @Override
  public boolean hasReadFailed() {
    return readFailed;
  }

  @Override
  public Subscription follow(String queue, Lease ticket, TurnListener listener, Runnable declined) {
    Grant grant = grantOf(ticket);
    if (grant == null) {
      declined.run();
      return () -> {};
    }
    return transport.follow(
        new Transport.Ticket(queue, grant.token(), grant.grantedIndex()), listener, declined);
  }

  @Override
  public void deferRelease(Lease ticket) {
    Grant grant = grantOf(ticket);
    if (grant != null) {
      client.runtime().run(() -> client.releaser().defer(grant.token()));
    }
  }

  private @Nullable Grant grantOf(Lease lease) {
    return lease instanceof RaftLease own && own.belongsTo(client) ? own.state().grant() : null;
  }

  @Override
  public boolean hasWaiters(String queue) {
    return transport.hasWaiters(queue);
  }

  @Override
  public CompletionStage<Optional<LeaseStatus>> find(String name) {
    checkName(name);
    return onCallbacks(
        client
            .admin()
            .lookUp(
                () -> client.admin().barrier(READ),
                barrier -> read(barrier, view -> view.find(name), Stream::findFirst)));
  }

  @Override
  public Subscription watch(String name, Consumer<LeaseEvent> observer) {
    return startWatch(NameFilter.name(name), observer);
  }

  @Override
  public Subscription watchAll(Consumer<LeaseEvent> observer) {
    return watchPrefix("", observer);
  }

  @Override
  public Subscription watchPrefix(String prefix, Consumer<LeaseEvent> observer) {
    return startWatch(NameFilter.prefix(prefix), observer);
  }

  private Subscription startWatch(NameFilter leases, Consumer<LeaseEvent> observer) {
    Arguments.checkNotNull("observer", observer);
    return watches.start(leases, new LeaseWatch(client, leases, observer, suspended));
  }

  Optional<String> deniedWatch() {
    return suspended.values().stream().sorted().findFirst();
  }

  @Override
  public CompletionStage<Boolean> revoke(String name, long expectedToken, String reason) {
    return revoke(name, expectedToken, reason, false);
  }

  @Override
  public CompletionStage<Boolean> revokeUnsafely(String name, long expectedToken, String reason) {
    return revoke(name, expectedToken, reason, true);
  }

  private CompletionStage<Boolean> revoke(
      String name, long expectedToken, String reason, boolean unsafe) {
    checkName(name);
    Arguments.check("reason", LeaseLimits.faultInReason(reason));
    // Rejected here, because the store could reject only the whole batch, with its renewal.
    Optional<String> rejection = AuditLog.rejection();
    if (rejection.isPresent()) {
      return CompletableFuture.failedFuture(
          Rejections.of("Cannot revoke lease '%s'".formatted(name), rejection.get()));
    }
    return onCallbacks(
        client
            .admin()
            .request(
                new Command.Revoke(name, expectedToken, reason, unsafe),
                "the revocation of lease '" + name + "'",
                true)
            .thenApply(applied -> {
              if (applied.reply() instanceof Reply.Refused refused) {
                throw Rejections.of(
                    "The store refused to revoke lease '%s'".formatted(name), refused.reason());
              }
              return applied.reply() instanceof Reply.Revoked;
            }));
  }

  @Override
  public CompletionStage<Optional<SavedCheckpoint>> findCheckpoint(String name) {
    checkName(name);
    return client.checkpoints().find(name);
  }

  @Override
  public CompletionStage<List<SavedCheckpoint>> listCheckpoints(
      String prefix, String after, int limit) {
    Arguments.checkCheckpointPage(prefix, after, limit);
    return client.checkpoints().list(prefix, after, limit);
  }

  @Override
  public CompletionStage<Boolean> deleteCheckpoint(String name, String reason) {
    checkName(name);
    Arguments.check("reason", LeaseLimits.faultInReason(reason));
    Optional<String> rejection = AuditLog.rejection(); // as for a revocation
    if (rejection.isPresent()) {
      return CompletableFuture.failedFuture(
          Rejections.of(
              "Cannot delete the checkpoint of lease '%s'".formatted(name), rejection.get()));
    }
    return client.checkpoints().discard(name, reason);
  }

  <T> CompletableFuture<T> read(
      Function<Transport.View, CompletionStage<LeaseStore.Moment>> query,
      Function<Stream<LeaseStatus>, T> collect) {
    return read(client.admin().barrier(READ), query, collect);
  }

  private <T> CompletableFuture<T> read(
      Transport.Barrier barrier,
      Function<Transport.View, CompletionStage<LeaseStore.Moment>> query,
      Function<Stream<LeaseStatus>, T> collect) {
    return transport
        .viewAt(barrier)
        .thenCompose(query)
        .whenComplete((_, failure) -> {
          // A failed barrier says nothing about the replica.
          if (!barrier.index().toCompletableFuture().isCompletedExceptionally()) {
            readFailed = failure != null;
          }
        })
        .thenApply(rows -> collect.apply(rows.leases().stream().map(RaftInspector::status)))
        .toCompletableFuture();
  }

  /** Completes on the callback executor, and fails only with a {@link LeaseException}. */
  private <T> CompletionStage<T> onCallbacks(CompletableFuture<T> source) {
    return client.runtime().relay(source, RaftInspector::leaseException);
  }

  private static LeaseException leaseException(Throwable cause) {
    return cause instanceof LeaseException known
        ? known
        : new LeaseUnavailableException(
            "The leases could not be read: " + cause.getMessage(), cause);
  }

  private static LeaseStatus status(LeaseReading reading) {
    return new LeaseStatus(
        reading.lease().name(),
        reading.lease().holder().owner(),
        reading.lease().holder().node(),
        reading.lease().token(),
        Duration.ofNanos(reading.lease().ttlNanos()),
        Duration.ofNanos(reading.remainingNanos()),
        reading.waiters(),
        reading.lease().isRevoked(),
        reading.lease().value());
  }

  private static void checkName(String name) {
    Arguments.check("name", LeaseLimits.faultInName(name));
  }
}
