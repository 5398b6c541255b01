package io.leasehold.internal.job;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits the ticks that one provider runs at once. The others wait, the most urgent first, with at
 * most one entry per job. Thread-safe.
 */
public final class TickSlots {

  private final NavigableSet<Slot> waiting =
      new TreeSet<>(
          Comparator.<Slot, Instant>comparing(it -> it.startBy).thenComparingLong(it -> it.order));
  private int free;
  private long requests;

  TickSlots(int limit) {
    free = limit;
  }

  /**
   * Returns a slot, which the caller must close.
   *
   * @param granted runs if the slot is granted later; must not block
   */
  public synchronized Slot request(Instant startBy, Runnable granted) {
    Slot slot = new Slot(startBy, requests++, granted);
    if (free > 0) {
      free--;
      slot.granted = true;
    } else {
      waiting.add(slot);
    }
    return slot;
  }

  public final class Slot {
    private final Instant startBy;
    private final long order;
    private final Runnable onGrant;
    private volatile boolean granted;
    private volatile Timer.@Nullable Cancellable expiry;
    private boolean closed;

    private Slot(Instant startBy, long order, Runnable onGrant) {
      this.startBy = startBy;
      this.order = order;
      this.onGrant = onGrant;
    }

    /** Returns whether the slot has been granted. It then closes after a time. */
    public boolean use(Timer timer, Duration time) {
      boolean usable = granted;
      if (usable && expiry == null) {
        expiry = timer.schedule(time, this::close);
      }
      return usable;
    }

    /** Leaves the queue, or passes the slot on. Idempotent. */
    public void close() {
      Slot next = null;
      synchronized (TickSlots.this) {
        if (closed) {
          return;
        }
        closed = true;
        if (!granted) {
          waiting.remove(this);
        } else if (waiting.isEmpty()) {
          free++;
        } else {
          next = waiting.removeFirst();
          next.granted = true;
        }
      }
      Timer.Cancellable alarm = expiry;
      if (alarm != null) {
        alarm.cancel();
      }
      if (next != null) {
        next.onGrant.run();
      }
    }
  }
}
