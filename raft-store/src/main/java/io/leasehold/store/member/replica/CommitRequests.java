package io.leasehold.store.member.replica;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Asks the leader for its commit index when a read waits for it, so that no read depends on a
 * regular heartbeat. At most one request is in flight. Thread-safe; the state is confined to the
 * timer's thread.
 */
final class CommitRequests {

  /**
   * How long a read waits for a notice that the leader sends unasked ({@link CommitUrgency}). It is
   * also the least pause between two requests.
   */
  static final Duration DELAY = Duration.ofMillis(2);

  /** The interval at which a read asks again, for example after a leader change. */
  static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  private final LongPredicate isKnownCommitted;
  private final Supplier<CompletionStage<?>> askLeader;
  private final Timer timer;

  private boolean inFlight;

  /** Whether a read needs another request, because the one in flight may predate its entry. */
  private boolean wanted;

  /**
   * @param isKnownCommitted whether this replica will apply an index without a further message
   * @param askLeader sends one request; the commit index arrives separately, in a heartbeat
   */
  CommitRequests(
      LongPredicate isKnownCommitted, Supplier<CompletionStage<?>> askLeader, Timer timer) {
    this.isKnownCommitted = isKnownCommitted;
    this.askLeader = askLeader;
    this.timer = timer;
  }

  /** Asks until the read ends or this replica knows that the index is committed. */
  void waiting(long index, CompletableFuture<?> read) {
    Timer.Cancellable first = timer.schedule(DELAY, () -> check(index, read));
    var _ = read.whenComplete((_, _) -> first.cancel());
  }

  private void check(long index, CompletableFuture<?> read) {
    if (!read.isDone() && !isKnownCommitted.test(index)) {
      var _ = timer.schedule(RETRY_INTERVAL, () -> check(index, read));
      wanted = true;
      sendIfWanted();
    }
  }

  private void sendIfWanted() {
    if (wanted && !inFlight) {
      wanted = false;
      inFlight = true;
      // A failure needs no handling: the read asks again, and has its own timeout.
      var _ =
          CompletableFuture.completedFuture(askLeader)
              .thenCompose(Supplier::get)
              .handle((_, _) -> timer.schedule(DELAY, this::ended));
    }
  }

  private void ended() {
    inFlight = false;
    sendIfWanted();
  }
}
