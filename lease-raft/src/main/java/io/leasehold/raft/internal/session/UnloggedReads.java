package io.leasehold.raft.internal.session;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.Timeouts;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tries lookups without a log entry, and otherwise commits a barrier (correctness.md, P19).
 * Confined to the strand, except for {@link #lookUp}.
 *
 * <p>One confirmation is in flight, and the lookups that begin meanwhile share the next, as
 * commands share a batch. While the session has pending commands, a lookup must follow them, and so
 * puts a barrier in their batch. A barrier also has the retries, the failover and the error
 * messages of any command, so a confirmation needs none.
 */
final class UnloggedReads {

  /** The longest wait for a confirmation. */
  static final Duration PATIENCE = Duration.ofMillis(500);

  /** After a failed confirmation, as in an election, lookups take barriers for this long. */
  static final Duration PAUSE = Duration.ofSeconds(1);

  /** Further lookups take a barrier, and so count toward the outbox's limit. */
  static final int PENDING_MAX = 256;

  private final ClientRuntime runtime;
  private final SessionClient session;
  private final Transport transport;
  private final Timeouts patience;
  private final BatchLinger linger;
  private final List<Lookup<?>> waiting = new ArrayList<>();
  private int pending;
  private boolean confirming;
  private Timer.@Nullable Cancellable lingering;
  private long pausedUntilNanos;

  UnloggedReads(ClientRuntime runtime, SessionClient session, Transport transport) {
    this.runtime = runtime;
    this.session = session;
    this.transport = transport;
    this.patience = new Timeouts(runtime, PATIENCE);
    this.linger = new BatchLinger(runtime::nowNanos);
    this.pausedUntilNanos = runtime.nowNanos();
  }

  /**
   * Runs a query behind an unlogged barrier if possible, and behind a logged one if that fails.
   *
   * @param logged sends a barrier in the session's batches
   */
  <T> CompletableFuture<T> lookUp(
      Supplier<Transport.Barrier> logged, Function<Transport.Barrier, CompletionStage<T>> query) {
    Lookup<T> lookup = new Lookup<>(logged, query, new CompletableFuture<>());
    runtime.run(() -> add(lookup));
    return lookup.result;
  }

  private void add(Lookup<?> lookup) {
    if (pending >= PENDING_MAX || isPaused() || !session.hasOnlyBarriers(PENDING_MAX)) {
      lookup.runBehindEntry();
    } else {
      pending++;
      waiting.add(lookup);
      confirmWhenReady();
    }
  }

  private boolean isPaused() {
    return runtime.nowNanos() - pausedUntilNanos < 0;
  }

  private void confirmWhenReady() {
    if (confirming || waiting.isEmpty()) {
      return;
    }
    if (linger.isComplete(waiting.size()) || runtime.isClosing()) {
      confirm();
    } else if (lingering == null) {
      lingering = runtime.after(Duration.ofNanos(BatchLinger.PAUSE_NANOS), this::lingered);
    }
  }

  private void lingered() {
    lingering = null;
    if (linger.isCompleteAfterPause(waiting.size())) {
      confirm();
    } else {
      confirmWhenReady();
    }
  }

  private void confirm() {
    if (lingering != null) {
      lingering.cancel();
      lingering = null;
    }
    List<Lookup<?>> lookups = List.copyOf(waiting);
    waiting.clear();
    confirming = true;
    long sentNanos = runtime.nowNanos();
    Transport.Barrier barrier = isPaused() ? Transport.Barrier.unconfirmed() : transport.confirm();
    CompletableFuture<Long> index = barrier.index().toCompletableFuture();
    Timer.Cancellable limit =
        patience.start(
            () -> index.completeExceptionally(new ProposeException("no confirmation", true, null)));
    lookups.forEach(lookup -> run(lookup, barrier));
    runtime.continueWith(
        index,
        (_, failure) -> {
          limit.cancel();
          confirming = false;
          if (failure == null) {
            lookups.forEach(_ -> linger.callerAnswered());
          } else if (!isPaused()) {
            pausedUntilNanos = runtime.nowNanos() + PAUSE.toNanos();
          }
          linger.onReply(waiting.size(), sentNanos);
          confirmWhenReady();
        });
  }

  private <T> void run(Lookup<T> lookup, Transport.Barrier barrier) {
    var _ =
        lookup
            .query
            .apply(barrier)
            .whenComplete((value, failure) -> {
              if (barrier.index().toCompletableFuture().isCompletedExceptionally()) {
                lookup.runBehindEntry();
              } else {
                lookup.finish(value, failure);
              }
              runtime.run(() -> pending--);
            });
  }

  private record Lookup<T>(
      Supplier<Transport.Barrier> logged,
      Function<Transport.Barrier, CompletionStage<T>> query,
      CompletableFuture<T> result) {

    void runBehindEntry() {
      var _ = query.apply(logged.get()).whenComplete(this::finish);
    }

    void finish(@Nullable T value, @Nullable Throwable failure) {
      if (failure == null) {
        result.complete(value);
      } else {
        result.completeExceptionally(failure);
      }
    }
  }
}
