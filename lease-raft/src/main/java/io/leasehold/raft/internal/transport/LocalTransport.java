package io.leasehold.raft.internal.transport;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.ReplyKind;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Connects a client to the replica in the same process. No call blocks: queries of the table run on
 * the runtime's read threads.
 *
 * @param readTimeout the timeout of a query. It must not be shorter than the store's own wait for
 *     an index
 */
public record LocalTransport(LeaseStore store, ClientRuntime runtime, Duration readTimeout)
    implements Transport {

  /** The additional time for a read of all leases, whose duration grows with the table. */
  private static final Duration SCAN_TIME = Duration.ofMinutes(1);

  private static final int SPARE_SESSIONS = 1_000;

  @Override
  public String node() {
    return store.node();
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    return store.propose(batch, attempt);
  }

  @Override
  public CompletionStage<BatchReply> proposeCombined(Batch batch, int attempt) {
    return store.proposeCombined(batch, attempt, Duration.ZERO);
  }

  @Override
  public int spareSessions() {
    return SPARE_SESSIONS;
  }

  @Override
  public Subscription watch(LeaseStore.Watcher subscriber) {
    return store.watch(new WithoutReplies(subscriber));
  }

  @Override
  public Subscription watch(NameFilter leases, LeaseStore.Watcher subscriber) {
    return store.watch(leases, subscriber);
  }

  @Override
  public CompletionStage<View> readAt(long index) {
    // The store's timeout comes first, unless its timer waits for the disk.
    return within(
        readTimeout.multipliedBy(2),
        store.readAt(index).<View>thenApply(LocalView::new).toCompletableFuture());
  }

  @Override
  public Barrier confirm() {
    return new Barrier(
        CompletableFuture.completedFuture(null), store.confirmRead().toCompletableFuture().copy());
  }

  private <T> CompletionStage<T> within(Duration timeout, CompletableFuture<T> read) {
    if (!read.isDone()) {
      Timer.Cancellable limit =
          runtime.timer().schedule(timeout, () -> read.completeExceptionally(timedOut(timeout)));
      var _ = read.whenComplete((_, _) -> limit.cancel());
    }
    return read;
  }

  private static ProposeException timedOut(Duration timeout) {
    return new ProposeException(
        "this replica was not read within %s; check its disk and its load"
            .formatted(DurationText.of(timeout)),
        true,
        null);
  }

  @Override
  public Optional<String> notReadyReason() {
    return store.status().waitsFor();
  }

  /** Omits the events that a command's reply reports, which are most of them under load. */
  private record WithoutReplies(LeaseStore.Watcher subscriber) implements LeaseStore.Watcher {

    @Override
    public void applied(long index, List<Event> events) {
      List<Event> others = new ArrayList<>();
      String previousName = "";
      for (Event event : events) {
        if (!ReplyKind.reports(event, previousName)) {
          others.add(event);
        }
        previousName = event.name();
      }
      subscriber.applied(index, others);
    }

    @Override
    public void replaced(long index) {
      subscriber.replaced(index);
    }

    @Override
    public void leaderChanged(Optional<String> leader) {
      subscriber.leaderChanged(leader);
    }

    @Override
    public void stopped(String why) {
      subscriber.stopped(why);
    }
  }

  private final class LocalView implements View {

    private final LeaseStore.Reading table;

    LocalView(LeaseStore.Reading table) {
      this.table = table;
    }

    @Override
    public CompletionStage<LeaseStore.Moment> find(String name) {
      return read(readTimeout, () -> table.find(name));
    }

    @Override
    public CompletionStage<LeaseStore.Moment> page(String prefix, String after, int limit) {
      return read(readTimeout, () -> table.page(prefix, after, limit));
    }

    @Override
    public CompletionStage<LeaseStore.Moment> all() {
      return read(readTimeout.plus(SCAN_TIME), table::all);
    }

    @Override
    public CompletionStage<ClaimPage> claims(SessionId session, Optional<Claim> after, int limit) {
      return read(readTimeout, () -> table.claims(session, after, limit));
    }

    @Override
    public CompletionStage<CheckpointPage> findCheckpoint(String name) {
      return read(readTimeout, () -> table.findCheckpoint(name));
    }

    @Override
    public CompletionStage<CheckpointPage> checkpoints(String prefix, String after, int limit) {
      return read(readTimeout, () -> table.checkpoints(List.of(prefix), after, limit));
    }

    /** A query that times out in the queue is skipped. */
    private <T> CompletionStage<T> read(Duration timeout, Supplier<T> query) {
      try {
        return within(timeout, CompletableFuture.supplyAsync(query, runtime.reads()));
      } catch (RejectedExecutionException e) {
        return CompletableFuture.failedFuture(new ProposeException(ClientRuntime.CLOSED, true, e));
      }
    }
  }
}
