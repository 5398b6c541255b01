package io.leasehold.store.member.port.admin;

import io.leasehold.store.protocol.AdminProtocol;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Admits one backup at a time, in arrival order. Thread-safe. */
final class BackupQueue {

  /**
   * Well below {@link AdminProtocol#IN_FLIGHT_MAX}, so that waiters cannot block other requests.
   */
  static final int WAITING_MAX = 8;

  private final Duration waitMax;
  private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
  private boolean busy;

  BackupQueue(Duration waitMax) {
    this.waitMax = waitMax;
  }

  Duration waitMax() {
    return waitMax;
  }

  /**
   * Requests a turn. Completing the future withdraws the request.
   *
   * @return true once admitted, after which the caller must {@link #leave}; false if the queue is
   *     full or the wait is over
   */
  synchronized CompletableFuture<Boolean> enter() {
    if (!busy) {
      busy = true;
      return CompletableFuture.completedFuture(true);
    }
    waiting.removeIf(CompletableFuture::isDone);
    if (waiting.size() == WAITING_MAX) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    waiting.add(turn);
    return turn.completeOnTimeout(false, waitMax.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Passes the turn to the first request that still waits. */
  void leave() {
    CompletableFuture<Boolean> next = poll();
    while (next != null && !next.complete(true)) {
      next = poll();
    }
  }

  private synchronized @Nullable CompletableFuture<Boolean> poll() {
    busy = !waiting.isEmpty();
    return waiting.poll();
  }
}
