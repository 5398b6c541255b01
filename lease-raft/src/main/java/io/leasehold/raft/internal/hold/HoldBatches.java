package io.leasehold.raft.internal.hold;

import static java.util.Objects.requireNonNull;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.RetriedBatch;
import io.leasehold.store.LeaseStore;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Numbers and sends the batches of holds. Members share no counter, so a batch's number is one more
 * than a log index that its sender has seen applied. A reply to number n, even a stored reply to
 * another member's batch, thus proves a renewal that was sent after entry n - 1 (correctness.md,
 * P24). Confined to the strand.
 */
final class HoldBatches {

  /** Has no effect, because its session does not exist. Its reply has the index of its entry. */
  private static final Batch BARRIER = Batch.of(new SessionId(0, 0), 1, List.of());

  private final LeaseStore store;
  private final ClientRuntime runtime;
  private final SessionCloses closes;

  /** Requests that arrived after the current barrier was sent, and so need the next one. */
  private final List<Request> waiting = new ArrayList<>();

  private boolean barrierInFlight;

  HoldBatches(LeaseStore store, ClientRuntime runtime) {
    this.store = store;
    this.runtime = runtime;
    this.closes = new SessionCloses(runtime);
  }

  private record Request(BooleanSupplier wanted, LongConsumer next) {}

  /** Supplies the index of an entry that was proposed after this call. */
  void afterBarrier(BooleanSupplier wanted, LongConsumer next) {
    waiting.add(new Request(wanted, next));
    sendBarrier();
  }

  private void sendBarrier() {
    if (barrierInFlight || waiting.isEmpty()) {
      return;
    }
    barrierInFlight = true;
    List<Request> covered = List.copyOf(waiting);
    waiting.clear();
    runtime.continueWith(
        send(BARRIER, () -> covered.stream().anyMatch(each -> each.wanted().getAsBoolean())),
        (reply, never) -> {
          barrierInFlight = false;
          requireNonNull(reply)
              .ifPresent(applied -> covered.forEach(each -> each.next().accept(applied.index())));
          sendBarrier();
        });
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
                send(Batch.of(session, index + 1, commands), wanted),
                (reply, never) -> requireNonNull(reply).ifPresent(next));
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
    long endNanos = runtime.nowNanos() + retryFor.toNanos();
    Batch batch = Batch.of(session, Long.MAX_VALUE, List.of(new Command.CloseSession()));
    return closes.close(
        session,
        () -> send(batch, () -> runtime.nowNanos() - endNanos < 0).thenApply(Optional::isPresent));
  }

  /** See {@link SessionCloses#flush}. */
  CompletableFuture<Void> flushCloses() {
    return closes.flush();
  }

  private CompletableFuture<Optional<BatchReply>> send(Batch batch, BooleanSupplier wanted) {
    return RetriedBatch.send(
        runtime, attempt -> store.proposeCombined(batch, attempt, Duration.ZERO), wanted);
  }
}
