package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.CommandResult;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.PendingCommand;
import io.leasehold.raft.internal.session.SessionClient;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An attempt's place in the queue of a lease: it is kept while somebody waits and the store is
 * heard of, and left when the last wait is over. Confined to the strand.
 */
final class QueuedAcquire {

  private final ClientRuntime runtime;
  private final SessionClient session;
  private final ClientSettings config;
  private final String name;
  private final Duration ttl;
  private final long acquisitionId;
  private final AcquireCallers callers;
  private final AcquireFailures failures;
  private final Outcome outcome;

  private State state = State.WAITING;
  private boolean closing;

  /** When to look again while it waits; how long it may take to leave. */
  private Timer.@Nullable Cancellable wakeUp;

  /** Completes the callers when the wait ends without a grant to keep. */
  interface Outcome {
    void succeed();

    void refuse();

    void refuseAsked();

    void fail(LeaseException failure);

    void giveUp(LeaseException failure);
  }

  private enum State {
    WAITING,
    /** Gives the place up because the last wait is over. */
    LEAVING,
    ENDED
  }

  /**
   * @param acquisitionId the acquire that has the place
   * @param outcome is told how it ends, unless by a grant
   */
  QueuedAcquire(
      ClientRuntime runtime,
      SessionClient session,
      ClientSettings config,
      String name,
      Duration ttl,
      long acquisitionId,
      AcquireCallers callers,
      AcquireFailures failures,
      Outcome outcome) {
    this.runtime = runtime;
    this.session = session;
    this.config = config;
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
   * Begins to wait.
   *
   * @param asked who was there when the store was asked: the place says no to those who do not wait
   */
  void keep(Set<AcquireCaller> asked) {
    callers.refuseEach(caller -> !caller.waits() && asked.contains(caller));
    callers.notWaiting().forEach(this::answerOnceStillQueued);
    leaveIfNobodyWaits();
    if (state == State.WAITING) {
      wakeAtNextWaitsEnd();
    }
  }

  void join(AcquireCaller caller) {
    if (caller.waits()) {
      wakeAtNextWaitsEnd();
    } else {
      answerOnceStillQueued(caller);
    }
  }

  /** Another holder has it as long as a round trip brings no grant. */
  private void answerOnceStillQueued(AcquireCaller caller) {
    session.send(
        PendingCommand.BARRIER,
        answer -> {
          if (answer instanceof CommandResult.Applied
              && state == State.WAITING
              && callers.refuse(caller)) {
            leaveIfNobodyWaits();
          }
        });
  }

  private void leaveIfNobodyWaits() {
    if (state == State.WAITING && !callers.anyWaits()) {
      leave(false);
    }
  }

  /**
   * Looks again when a caller's wait ends, or when this node's silence has cost the place in the
   * queue.
   */
  private void wakeAtNextWaitsEnd() {
    cancelWakeUp();
    long nowNanos = runtime.nowNanos();
    long delayNanos = callers.untilNextWaitsEndNanos(nowNanos, silenceLeftNanos(nowNanos));
    wakeUp = runtime.after(Duration.ofNanos(Math.max(0, delayNanos)), this::waited);
  }

  private void waited() {
    long nowNanos = runtime.nowNanos();
    if (silenceLeftNanos(nowNanos) <= 0) {
      outcome.giveUp(failures.silent());
    } else if (!callers.anyWaitsAt(nowNanos)) {
      leave(false);
    } else {
      callers.endWaits(nowNanos).forEach(this::answerOnceStillQueued);
      wakeAtNextWaitsEnd();
    }
  }

  private long silenceLeftNanos(long nowNanos) {
    LiveSession current = session.current();
    return current == null ? 0 : config.validityNanos(ttl) - (nowNanos - current.renewedNanos());
  }

  /**
   * Gives the place up, or what has been granted meanwhile.
   *
   * @param released whether the callers have released, so that a grant was theirs
   */
  void leave(boolean released) {
    state = State.LEAVING;
    cancelWakeUp();
    wakeUp =
        runtime.after(config.requestTimeout(), () -> outcome.fail(failures.leavingUnanswered()));
    session.send(
        new Command.Leave(name, acquisitionId),
        answer -> {
          if (state == State.LEAVING) {
            left(answer, released);
          }
        });
  }

  private void left(CommandResult answer, boolean released) {
    if (answer instanceof CommandResult.Stopped stopped) {
      outcome.fail(failures.stopped(stopped.why(), true));
    } else if (closing) {
      // If it has not left, it has been handed the lease before.
      outcome.fail(failures.stopped(ClientRuntime.CLOSED, !hasLeft(answer)));
    } else if (hasLeft(answer)) {
      outcome.refuse(); // another holder had it all the while
    } else if (hasReleased(answer) && released) {
      outcome.succeed(); // it had been handed over, and is released since
    } else {
      outcome.refuseAsked();
    }
  }

  private static boolean hasLeft(CommandResult answer) {
    return answer instanceof CommandResult.Applied applied && applied.reply() instanceof Reply.Left;
  }

  private static boolean hasReleased(CommandResult answer) {
    return answer instanceof CommandResult.Applied applied
        && applied.reply() instanceof Reply.Released;
  }

  /** It may have been handed the lease: only leaving tells. */
  void providerClosed() {
    closing = true;
    if (state == State.WAITING) {
      leave(false);
    }
  }

  /** The attempt does not rest on it any more. */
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
