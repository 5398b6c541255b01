package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.CommandResult;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An acquire's position in a lease's queue. It is kept while a caller is waiting and the session is
 * being renewed. Confined to the strand.
 */
final class QueuedAcquire {

  private final ClientContext client;
  private final String name;
  private final Duration ttl;
  private final long acquisitionId;
  private final AcquireCallers callers;
  private final AcquireFailures failures;
  private final Outcome outcome;

  private State state = State.WAITING;
  private boolean closing;

  /** The next check while waiting, or the timeout while leaving. */
  private Timer.@Nullable Cancellable wakeUp;

  /** Completes the callers when the wait ends without a grant to keep. */
  interface Outcome {
    void succeed();

    void refuse();

    void refuseRequesters();

    void fail(LeaseException failure);

    void giveUp(LeaseException failure);
  }

  private enum State {
    WAITING,
    /** A request to leave the queue is outstanding. */
    LEAVING,
    ENDED
  }

  QueuedAcquire(
      ClientContext client,
      String name,
      Duration ttl,
      long acquisitionId,
      AcquireCallers callers,
      AcquireFailures failures,
      Outcome outcome) {
    this.client = client;
    this.name = name;
    this.ttl = ttl;
    this.acquisitionId = acquisitionId;
    this.callers = callers;
    this.failures = failures;
    this.outcome = outcome;
  }

  boolean isLeaving() {
    return state == State.LEAVING;
  }

  /**
   * Starts waiting.
   *
   * @param requesters the callers present at the request; those unwilling to wait are refused
   */
  void keep(Set<AcquireCaller> requesters) {
    callers.refuseEach(caller -> !caller.waits() && requesters.contains(caller));
    callers.notWaiting().forEach(this::answerOnceStillQueued);
    leaveIfNoWaiters();
    if (state == State.WAITING) {
      scheduleCheck();
    }
  }

  void join(AcquireCaller caller) {
    if (caller.waits()) {
      scheduleCheck();
    } else {
      answerOnceStillQueued(caller);
    }
  }

  /** Refuses the caller if a round trip brings no grant, which proves that the lease is taken. */
  private void answerOnceStillQueued(AcquireCaller caller) {
    client.send(
        Placeholders.BARRIER,
        result -> {
          if (result instanceof CommandResult.Applied
              && state == State.WAITING
              && callers.refuse(caller)) {
            leaveIfNoWaiters();
          }
        });
  }

  private void leaveIfNoWaiters() {
    if (state == State.WAITING && !callers.anyWaits()) {
      leave(false);
    }
  }

  /** Schedules a check for when a wait ends or the position expires for lack of renewal. */
  private void scheduleCheck() {
    cancelWakeUp();
    long nowNanos = client.nowNanos();
    long delayNanos = callers.untilFirstWaitEndsNanos(nowNanos, untilExpiryNanos(nowNanos));
    wakeUp = client.runtime().after(Duration.ofNanos(Math.max(0, delayNanos)), this::check);
  }

  private void check() {
    long nowNanos = client.nowNanos();
    if (untilExpiryNanos(nowNanos) <= 0) {
      outcome.giveUp(failures.silent());
    } else if (!callers.anyWaitsAt(nowNanos)) {
      leave(false);
    } else {
      callers.endWaits(nowNanos).forEach(this::answerOnceStillQueued);
      scheduleCheck();
    }
  }

  private long untilExpiryNanos(long nowNanos) {
    LiveSession current = client.session().current();
    return current == null
        ? 0
        : client.config().validityNanos(ttl) - (nowNanos - current.renewedNanos());
  }

  /**
   * Leaves the queue, releasing the lease if it was granted meanwhile.
   *
   * @param released whether the callers called release, so that such a grant counts as acquired
   */
  void leave(boolean released) {
    state = State.LEAVING;
    cancelWakeUp();
    wakeUp = client.afterRequestTimeout(() -> outcome.fail(failures.leavingUnanswered()));
    client.send(
        new Command.Leave(name, acquisitionId),
        result -> {
          if (state == State.LEAVING) {
            left(result, released);
          }
        });
  }

  private void left(CommandResult result, boolean released) {
    if (result instanceof CommandResult.Stopped stopped) {
      outcome.fail(failures.stopped(stopped.why(), true));
    } else if (closing) {
      // Unless the store confirms that the waiter left the queue, the lease may have been handed
      // over first.
      outcome.fail(failures.stopped(ClientRuntime.CLOSED, !hasLeft(result)));
    } else if (hasLeft(result)) {
      outcome.refuse(); // another owner held the lease throughout
    } else if (hasReleased(result) && released) {
      outcome.succeed(); // handed over, then released
    } else {
      outcome.refuseRequesters();
    }
  }

  private static boolean hasLeft(CommandResult result) {
    return result instanceof CommandResult.Applied applied && applied.reply() instanceof Reply.Left;
  }

  private static boolean hasReleased(CommandResult result) {
    return result instanceof CommandResult.Applied applied
        && applied.reply() instanceof Reply.Released;
  }

  /** Leaves the queue, since only the response shows whether the lease was handed over. */
  void providerClosed() {
    closing = true;
    if (state == State.WAITING) {
      leave(false);
    }
  }

  /** Stops the timer and ignores further responses. */
  void end() {
    state = State.ENDED;
    cancelWakeUp();
  }

  private void cancelWakeUp() {
    if (wakeUp != null) {
      wakeUp.cancel();
      wakeUp = null;
    }
  }
}
