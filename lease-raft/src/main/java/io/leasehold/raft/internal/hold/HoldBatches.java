package io.leasehold.raft.internal.hold;

import static java.util.Objects.requireNonNull;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.RetriedBatch;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;

/**
 * Numbers and sends the batches of holds. Members share no counter, so a batch's number is one more
 * than a log index that its sender has seen applied. A reply to number n, even a stored reply to
 * another member's batch, thus proves a renewal that was sent after entry n - 1 (correctness.md,
 * P24). Confined to the strand.
 */
final class HoldBatches {

  /** Has no effect. Its reply has the index of its entry. */
  private static final Batch BARRIER = Placeholders.PROBE;

  /** Lets a barrier wait for the batch that follows it, so that they share an entry. */
  private static final Duration BARRIER_DELAY = Duration.ofMillis(100);

  /** Lets the close of an empty session share the entry of its caller's next request. */
  private static final Duration CLOSE_DELAY = Duration.ofMillis(10);

  private final LeaseStore store;
  private final ClientRuntime runtime;
  private final SessionCloses closes;

  /** The highest index in a reply. A follower learns of a commit later than its proposer. */
  private long repliedIndex;

  HoldBatches(LeaseStore store, ClientRuntime runtime) {
    this.store = store;
    this.runtime = runtime;
    this.closes = new SessionCloses(runtime);
  }

  /** Supplies the index of an entry that was proposed after this call. */
  void afterBarrier(BooleanSupplier wanted, LongConsumer next) {
    runtime.continueWith(
        send(BARRIER, Duration.ZERO, wanted),
        (reply, _) -> requireNonNull(reply).ifPresent(applied -> next.accept(applied.index())));
  }

  /**
   * Sends commands together with a barrier, numbered from the latest index that this member knows.
   * The reply may be a stored one, to a batch that was applied before this call.
   *
   * @param next receives the reply and the barrier's index. A reply with at least that index is
   *     from an entry that was proposed after this call
   */
  void sendWithBarrier(
      SessionId session,
      List<Command> commands,
      BooleanSupplier wanted,
      ObjLongConsumer<BatchReply> next) {
    record Replies(BatchReply own, BatchReply barrier) {}
    Batch batch = Batch.of(session, Math.max(repliedIndex, store.appliedIndex()) + 1, commands);
    IntFunction<CompletionStage<Replies>> propose =
        attempt ->
            // The store merges equal batches, so an entry has one barrier for all its requests.
            store
                .proposeCombined(BARRIER, attempt, BARRIER_DELAY)
                .thenCombine(
                    store.proposeCombined(batch, attempt, Duration.ZERO),
                    (barrier, own) -> new Replies(own, barrier));
    runtime.continueWith(
        RetriedBatch.send(runtime, propose, wanted),
        (replies, _) ->
            requireNonNull(replies)
                .ifPresent(both -> next.accept(seen(both.own()), both.barrier().index())));
  }

  /**
   * Sends commands, and retries while they are wanted.
   *
   * @param index the index of an applied entry, or 0 to open the session
   */
  void sendAfter(
      long index,
      SessionId session,
      List<Command> commands,
      BooleanSupplier wanted,
      Consumer<BatchReply> next) {
    Runnable send =
        () ->
            runtime.continueWith(
                send(Batch.of(session, index + 1, commands), Duration.ZERO, wanted),
                (reply, _) -> requireNonNull(reply).ifPresent(next));
    if (index == 0) {
      closes.open(wanted, send);
    } else {
      send.run();
    }
  }

  /**
   * Ends a session, and with it its grant or queue position. The batch has the highest possible
   * sequence number, so no batch in flight can supersede it. It leaves no stored reply.
   *
   * @return completes with whether the store confirmed it in time
   */
  CompletableFuture<Boolean> close(SessionId session, Duration retryFor) {
    return close(session, retryFor, /* mayWait= */ false);
  }

  /**
   * Like {@link #close(SessionId, Duration)}.
   *
   * @param mayWait whether nobody waits for the close
   */
  CompletableFuture<Boolean> close(SessionId session, Duration retryFor, boolean mayWait) {
    long endNanos = runtime.nowNanos() + retryFor.toNanos();
    Batch batch = Batch.of(session, Long.MAX_VALUE, List.of(new Command.CloseSession()));
    return closes.close(
        session,
        () -> {
          Duration delay = mayWait && !closes.areUrgent() ? CLOSE_DELAY : Duration.ZERO;
          return send(batch, delay, () -> runtime.nowNanos() - endNanos < 0)
              .thenApply(Optional::isPresent);
        });
  }

  /** See {@link SessionCloses#flush}. */
  CompletableFuture<Void> flushCloses() {
    return closes.flush();
  }

  private CompletableFuture<Optional<BatchReply>> send(
      Batch batch, Duration delay, BooleanSupplier wanted) {
    return RetriedBatch.<BatchReply>send(
            runtime, attempt -> store.proposeCombined(batch, attempt, delay), wanted)
        .thenApply(reply -> reply.map(this::seen));
  }

  private BatchReply seen(BatchReply reply) {
    repliedIndex = Math.max(repliedIndex, reply.index());
    return reply;
  }
}
