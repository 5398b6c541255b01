package io.leasehold.raft.internal.remote;

import static io.leasehold.raft.internal.remote.FailoverBudget.HORIZON_NANOS;
import static java.lang.Math.max;
import static java.lang.Math.min;

import java.util.random.RandomGenerator;

/**
 * Chooses when a client makes its next connection attempt, for the search and for the standby. A
 * pure function of the client's state and its recent failures; failover.md draws the states.
 */
final class FailoverPolicy {

  /** A load balancer may pick the member in use, so this many standby attempts do not back off. */
  static final int QUICK_STANDBY_RETRIES = 4;

  private static final long SECOND = 1_000_000_000L;

  /** By then, a short-lived client has exited and an election is over. */
  private static final long STANDBY_DELAY = 2 * SECOND;

  private static final long STANDBY_SPREAD_MAX = 30 * SECOND;
  private static final long STANDBY_PAUSE_MAX = 300 * SECOND;
  private static final long BUSY_PAUSE_MAX = 16 * SECOND;

  /** A member that returns gets all waiting clients within this time. */
  private static final long FULL_PAUSE_MAX = 40 * SECOND;

  private FailoverPolicy() {}

  /** The reason for choosing an attempt. */
  enum Event {
    /** The client lacks a connection that it needs, or earlier attempts are still in progress. */
    PENDING,
    /** An established stream has ended, as it probably has for many other clients. */
    LOST,
    /** The search has taken the standby, and waits for its member's response. */
    PROBING,
    TIMED_OUT,
    /** The attempts failed for a reason that may pass quickly. */
    REJECTED,
    BUSY,
    FULL
  }

  /** The failures since the client was last served, or since it last had a healthy standby. */
  record Failures(int rejections, int timeouts, int busy, int full) {

    static final Failures NONE = new Failures(0, 0, 0, 0);

    Failures plus(Event event) {
      return switch (event) {
        case PENDING, PROBING -> this;
        case LOST, REJECTED -> new Failures(rejections + 1, timeouts, busy, full);
        case TIMED_OUT -> new Failures(rejections, timeouts + 1, busy, full);
        case BUSY -> new Failures(rejections, timeouts, busy + 1, full);
        case FULL -> new Failures(rejections, timeouts, busy, full + 1);
      };
    }

    int total() {
      return rejections + timeouts + busy + full;
    }
  }

  /** The range from which the pause before an attempt is drawn. */
  record Pause(long minNanos, long maxNanos) {

    static Pause exactly(long nanos) {
      return new Pause(nanos, nanos);
    }

    static Pause jittered(long nanos) {
      return new Pause(nanos / 2, nanos);
    }

    Pause plus(Pause other) {
      return new Pause(minNanos + other.minNanos, maxNanos + other.maxNanos);
    }

    long draw(RandomGenerator random) {
      return minNanos == maxNanos ? minNanos : random.nextLong(minNanos, maxNanos);
    }
  }

  /**
   * Returns the pause before the next attempt.
   *
   * @param failures including this event
   */
  static Pause next(Situation now, Event event, Failures failures) {
    return next(now, event, failures, 0);
  }

  /**
   * The same, while attempts are in progress.
   *
   * @param attempts their number
   */
  static Pause next(Situation now, Event event, Failures failures, int attempts) {
    if (now.state() == FailoverState.SERVED) {
      return standby(now, event, failures);
    }
    long step = step(now, failures, attempts);
    long busy = failures.busy() == 0 ? 0 : doubled(SECOND, failures.busy() - 1, BUSY_PAUSE_MAX);
    long round = max(step, min(busy, now.claimNanos() / 3));
    long retry = now.budgetNanos() / 12;
    Pause backoff = Pause.jittered(doubled(retry, failures.rejections() - 1, step));
    return switch (event) {
      case PENDING, TIMED_OUT -> Pause.exactly(round);
      case LOST -> spread(now, retry);
      case PROBING -> Pause.exactly(min(round, max(retry, now.spreadNanos())));
      case REJECTED ->
          busy > 0 && now.state() == FailoverState.OUTAGE ? Pause.jittered(round) : backoff;
      case BUSY -> Pause.jittered(round);
      case FULL -> Pause.jittered(full(now, failures, step));
    };
  }

  /** Returns how long attempts run before further ones start beside them. */
  private static long step(Situation now, Failures failures, int attempts) {
    return switch (now.state()) {
      // A new client cannot know how many others are starting. Two silent members suggest many.
      case STARTING ->
          attempts < 2
              ? now.budgetNanos() / 3
              : doubled(HORIZON_NANOS / 3, 2 * (attempts - 2), 4 * HORIZON_NANOS / 3);
      case SLOW, FAILING_OVER, NEAR_DEADLINE -> now.budgetNanos() / 3;
      case SERVED, MOVING -> HORIZON_NANOS / 6;
      // Slowly, so that many clients' handshakes do not keep the members overloaded.
      case AWAITING_QUORUM, OUTAGE ->
          max(
              HORIZON_NANOS / 2,
              min(8, (now.responsive() ? 2 : 0) + failures.timeouts()) * now.spreadNanos());
    };
  }

  /**
   * Keeps a failed member's clients from reconnecting together. The first quarter of the range is
   * left to the election, and to the clients whose renewal is due and ends their pause.
   */
  private static Pause spread(Situation now, long retry) {
    long limit = min(now.idleBudgetNanos() / 2, max(retry / 2, now.spreadNanos()));
    return new Pause(limit / 4, limit);
  }

  /**
   * A place appears only when a client leaves or a member returns. In a large fleet, even a
   * deadline therefore justifies few attempts: they would cost the connected clients their leases.
   */
  private static long full(Situation now, Failures failures, long step) {
    long spread = min(now.spreadNanos(), FULL_PAUSE_MAX);
    long longest = min(FULL_PAUSE_MAX, max(BUSY_PAUSE_MAX, 4 * spread));
    long wanted = doubled(max(SECOND, spread), failures.full() - 1, longest);
    return min(wanted, max(now.claimNanos() / 3, max(min(step, SECOND), spread)));
  }

  /** The delays grow with the member's number of clients, which may all need a standby at once. */
  private static Pause standby(Situation now, Event event, Failures failures) {
    long spread = min(STANDBY_SPREAD_MAX, 4 * now.spreadNanos());
    Pause delay = new Pause(STANDBY_DELAY + spread / 8, STANDBY_DELAY + spread + SECOND);
    // A second full member means that thousands of clients may lack a standby for a long time.
    int doublings =
        max(
            failures.total() - QUICK_STANDBY_RETRIES,
            failures.full() < 2 ? 0 : failures.full() + 3);
    Pause retry =
        Pause.jittered(doubled(max(SECOND / 2, spread / 8), doublings, STANDBY_PAUSE_MAX));
    return switch (event) {
      case PENDING, PROBING -> delay;
      case TIMED_OUT, REJECTED -> retry;
      case LOST, BUSY, FULL -> retry.plus(delay);
    };
  }

  private static long doubled(long nanos, int times, long nanosMax) {
    return min(nanosMax, nanos << max(0, min(times, 10)));
  }
}
