package io.leasehold.raft.internal.transport;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.internal.queue.RemoteQueues;
import io.leasehold.internal.queue.TurnListener;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A client's connection to the store. Implementations are thread-safe, and may complete stages and
 * call subscribers on their I/O threads.
 */
public interface Transport {

  /** Returns the node name under which this client opens sessions. */
  String node();

  /** Whether this transport only serves a warm-up, whose session is not logged. */
  default boolean isScratch() {
    return false;
  }

  /**
   * Makes one attempt to commit a batch, as {@link LeaseStore#propose} does. The caller handles
   * timeouts and retries.
   */
  CompletionStage<BatchReply> propose(Batch batch, int attempt);

  /**
   * Like {@link #propose(Batch, int)}, for the client's main session, which is renewed
   * periodically.
   *
   * @param deadline limits how long the transport may delay a batch or wait for a failed member
   */
  default CompletionStage<BatchReply> propose(Batch batch, int attempt, Deadline deadline) {
    return propose(batch, attempt);
  }

  /**
   * Like {@link #propose(Batch, int)}, for one of many small sessions, whose batches should share
   * log entries. A remote client's member combines all batches anyway.
   */
  default CompletionStage<BatchReply> proposeCombined(Batch batch, int attempt) {
    return propose(batch, attempt);
  }

  /**
   * Returns how many unused sessions may wait for their close. A remote client has a small quota,
   * and its member throttles the closes instead.
   */
  default int spareSessions() {
    return 0;
  }

  /**
   * Returns how much longer commands should wait, because the store is overloaded. Renewals, and
   * releases that a caller awaits, do not wait. Call on the strand.
   */
  default long pauseNanos() {
    return 0;
  }

  /** Ends the delay of the renewal in flight, because a command waits for it. */
  default void hurry() {}

  /**
   * Returns a session that the transport has begun to open while it connected. Its opening batch
   * must still be proposed, and gets that response. Call on the strand.
   */
  default Optional<SessionId> sessionBeingOpened() {
    return Optional.empty();
  }

  /** A session's nearest deadline. May be read on the strand at any time. */
  interface Deadline {

    /** Returns {@link Long#MAX_VALUE} if no lease is held or requested. */
    long nanosLeft();

    /** The same for the grants and queue positions that are still valid, without other requests. */
    default long claimNanosLeft() {
      return nanosLeft();
    }
  }

  /**
   * Returns the longest pause between two batches that this transport allows. Call on the strand.
   */
  default long idleNanosMax() {
    return Long.MAX_VALUE;
  }

  /**
   * Subscribes to the events of this client's session in log order; others may be included. Those
   * that a command's reply reports may be omitted. A gap must be reported as {@link
   * LeaseStore.Watcher#replaced}.
   */
  Subscription watch(LeaseStore.Watcher subscriber);

  /**
   * Subscribes to the events of the selected leases, whichever session holds them; others may be
   * included. A gap since this call must be reported as {@link LeaseStore.Watcher#replaced}.
   */
  Subscription watch(NameFilter leases, LeaseStore.Watcher subscriber);

  /**
   * A waiter's lease in the queue of a semaphore or read-write lease.
   *
   * @param queue the start of the tickets' names
   */
  record Ticket(String queue, long token, long grantedIndex) {}

  /** See {@link RemoteQueues#follow}. A member's own waiters already share one local view. */
  default Subscription follow(Ticket ticket, TurnListener listener, Runnable declined) {
    declined.run();
    return () -> {};
  }

  /** See {@link RemoteQueues#hasWaiters}. */
  default boolean hasWaiters(String queue) {
    return false;
  }

  /**
   * Returns a view of the table once the log is applied up to an index; fails on a timeout.
   * Reconciliation relies on subscribers having received the events up to that index.
   */
  CompletionStage<View> readAt(long index);

  /**
   * A log index at which a read is linearizable, usually that of a no-op in the session's batches.
   *
   * @param sent completes just before its batch is first proposed, in the same task of the strand
   * @param index fails if the store does not respond in time
   * @param needsQuery whether only the first query of its view completes the index
   */
  record Barrier(CompletionStage<Void> sent, CompletionStage<Long> index, boolean needsQuery) {

    public Barrier(CompletionStage<Void> sent, CompletionStage<Long> index) {
      this(sent, index, false);
    }

    /** Returns a barrier of {@link #confirm} that has failed. */
    public static Barrier unconfirmed() {
      return new Barrier(
          completedFuture(null),
          failedFuture(new ProposeException("the read is not confirmed", true, null)));
    }

    /** Stands for an entry that is known to be committed. */
    public static Barrier at(long index) {
      return new Barrier(completedFuture(null), completedFuture(index));
    }
  }

  /**
   * Returns a barrier without a log entry, as {@link LeaseStore#confirmRead} does. Its index may
   * never complete, unless the caller fails it. Call on the strand.
   */
  default Barrier confirm() {
    return Barrier.unconfirmed();
  }

  /** Like {@link #readAt}, but may leave the wait for the barrier to the view's queries. */
  default CompletionStage<View> viewAt(Barrier barrier) {
    return barrier.index().thenCompose(this::readAt);
  }

  /** Returns why the store cannot serve this client yet, if known, for timeout messages. */
  Optional<String> notReadyReason();

  /**
   * Asynchronous form of {@link LeaseStore.Reading}. Each read reflects at least the view's index
   * and all events delivered before the call, or fails with {@link ProposeException}.
   */
  interface View {
    CompletionStage<LeaseStore.Moment> find(String name);

    CompletionStage<LeaseStore.Moment> page(String prefix, String after, int limit);

    /** Reads all leases. A remote view reads a long list in chunks, at increasing indexes. */
    CompletionStage<LeaseStore.Moment> all();

    CompletionStage<ClaimPage> claims(SessionId session, Optional<Claim> after, int limit);

    CompletionStage<CheckpointPage> findCheckpoint(String name);

    CompletionStage<CheckpointPage> checkpoints(String prefix, String after, int limit);
  }
}
