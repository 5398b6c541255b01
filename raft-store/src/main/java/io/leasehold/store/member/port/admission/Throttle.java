package io.leasehold.store.member.port.admission;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Finds how much work a port may admit while its requests still commit on time. As in TCP's
 * congestion control, the limit starts low, grows with each round of work that used it, and halves
 * while the oldest request is late (overload.md). Confined to the port's thread, except for {@link
 * #hasBacklog}.
 *
 * <p>A request is late after 300 ms plus twice the normal commit time. The client port times all
 * batches, and the HTTP port times renewals from their arrival. When the limit returns to its
 * initial value, it is multiplied by the normal commit time in units of 100 ms, but at least by
 * one. That factor does not apply to a new throttle.
 */
public final class Throttle {

  /** Under a second of the log for three members with a quarter of a core each. */
  static final int INITIAL_UNITS = 512;

  /** Two small batches, or one HTTP request. */
  static final int UNITS_MIN = 16;

  /** A limit that nothing has tested for this long returns to its initial value. */
  static final Duration MEMORY = Duration.ofSeconds(2);

  /** With the threshold, less than a member that stalls needs to reject its first request. */
  private static final Duration COMMIT_GAP = Duration.ofMillis(200);

  /** A gap between commits that is more likely an election than load. */
  private static final Duration STALL = Duration.ofSeconds(1);

  private final int unitsMax;
  private final Overload overload;
  private final Ticker ticker;

  /** The requests in the log, oldest first. One that a later request has overtaken is left out. */
  private final Set<Request> pending = new LinkedHashSet<>();

  /** The admitted work in progress. */
  private long units;

  private int limit;
  private long testedNanos;
  private long halvedNanos;
  private long committedNanos;

  /** When commits last resumed after a {@link #STALL}. */
  private long resumedNanos;

  private volatile long backlogEndNanos;

  Throttle(int unitsMax, Overload overload, Ticker ticker) {
    this.unitsMax = unitsMax;
    this.overload = overload;
    this.ticker = ticker;
    this.limit = Math.min(unitsMax, INITIAL_UNITS);
    this.testedNanos = ticker.nanos();
    this.halvedNanos = testedNanos - Duration.ofDays(1).toNanos();
    this.committedNanos = halvedNanos;
    this.resumedNanos = halvedNanos;
    this.backlogEndNanos = testedNanos;
  }

  /**
   * Notes that a request, which may be a renewal, goes to the log.
   *
   * @param delay how long it may be held back on purpose; negative if it has already waited
   */
  public Request start(Duration delay) {
    Request request = new Request(ticker.nanos() + delay.toNanos());
    pending.add(request);
    return request;
  }

  void admitted(int cost) {
    units += cost;
  }

  void ended(int cost) {
    update();
    if (2 * units >= limit && !wasHalvedWithin(overload.lateAfterNanos())) {
      limit = Math.min(unitsMax, limit + cost);
    }
    units -= cost;
  }

  /** Adjusts the limit to the age of the oldest request. */
  void update() {
    long now = ticker.nanos();
    long lateAfter = overload.lateAfterNanos();
    if (!pending.isEmpty() && now - oldest().dueNanos > lateAfter) {
      testedNanos = now;
      // A request that waited through an election says nothing about the load.
      if (isCommitting() && oldest().dueNanos - resumedNanos >= 0) {
        backlogEndNanos = now + MEMORY.toNanos();
      }
      if (!wasHalvedWithin(lateAfter)) {
        halvedNanos = now;
        limit = (int) Math.min(limit, Math.max(UNITS_MIN, Math.min(limit, units) / 2));
      }
    } else if (now - testedNanos >= MEMORY.toNanos()) {
      limit = (int) Math.min(unitsMax, INITIAL_UNITS * overload.distanceFactor());
      testedNanos = now;
    } else if (limit > INITIAL_UNITS && units >= INITIAL_UNITS / 2) {
      testedNanos = now;
    }
  }

  int limit() {
    return limit;
  }

  /** Whether a request has been late within the {@link #MEMORY}. */
  boolean wasLate() {
    return wasHalvedWithin(MEMORY.toNanos());
  }

  /** Whether a request has been late within the {@link #MEMORY}, although others committed. */
  public boolean hasBacklog() {
    return ticker.nanos() - backlogEndNanos < 0;
  }

  private boolean wasHalvedWithin(long nanos) {
    return ticker.nanos() - halvedNanos < nanos;
  }

  private Request oldest() {
    return pending.iterator().next();
  }

  /** Whether a request has committed recently. If not, the member may be stalled or partitioned. */
  public boolean isCommitting() {
    return ticker.nanos() - committedNanos < overload.lateAfterNanos() + COMMIT_GAP.toNanos();
  }

  /** Notes that a request was rejected. Only lateness with progress counts as an overload. */
  void rejected() {
    if (wasLate() && isCommitting()) {
      overload.turnedAway();
    }
  }

  /** A request in the log. */
  public final class Request {
    private final long dueNanos;

    private Request(long dueNanos) {
      this.dueNanos = dueNanos;
    }

    public void end(boolean committed) {
      if (committed && pending.contains(this)) {
        // The log keeps the order of its requests, so the earlier ones are lost and not queued.
        while (!equals(oldest())) {
          pending.remove(oldest());
        }
        update();
      }
      if (committed) {
        resumedNanos =
            ticker.nanos() - committedNanos < STALL.toNanos() ? resumedNanos : ticker.nanos();
        committedNanos = ticker.nanos();
      }
      pending.remove(this);
    }
  }
}
