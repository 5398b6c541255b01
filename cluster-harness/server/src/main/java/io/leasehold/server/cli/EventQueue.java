package io.leasehold.server.cli;

import io.leasehold.server.wire.EventView;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** Passes events from a transport's threads to the printing thread. Thread-safe. */
final class EventQueue {
  /** A full queue blocks the transport, which then reports the events that it drops. */
  private static final int CAPACITY = 1_000;

  private final BlockingQueue<Optional<EventView>> queue = new ArrayBlockingQueue<>(CAPACITY);
  private volatile boolean closed;

  void put(EventView event) {
    try {
      boolean queued = false;
      while (!closed && !queued) {
        queued = queue.offer(Optional.of(event), 1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Makes a waiting {@link #poll} return without an event. */
  void wake() {
    var _ = queue.offer(Optional.empty());
  }

  /** Returns the next event; empty after {@link #wake} or the timeout. */
  Optional<EventView> poll(Duration timeout) throws InterruptedException {
    return Objects.requireNonNullElse(
        queue.poll(timeout.toNanos(), TimeUnit.NANOSECONDS), Optional.empty());
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Discards all events and releases blocked threads. */
  void close() {
    closed = true;
    queue.clear();
  }
}
