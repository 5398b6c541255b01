package io.leasehold.raft.internal.session;

import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.protocol.Work;
import io.leasehold.time.Timer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the session sends its next batch, and whether that batch carries commands.
 *
 * <p>One batch is in flight at a time. An idle client sends a command immediately, unless more are
 * expected ({@link BatchLinger}). Commands that arrive meanwhile share the next batch, as in group
 * commit. Every batch renews the session; an empty one is sent when a renewal is due. Confined to
 * the strand.
 */
final class BatchPacer {

  private final Session session;
  private final BatchSender sender;
  private final Outbox outbox;
  private final Transport transport;
  private final ClientRuntime runtime;
  private final RenewalSchedule schedule;
  private final int batchSize;
  private final ClientMetrics meters;
  private final BatchLinger linger;

  private State state = State.NEW;
  private Timer.@Nullable Cancellable wakeUp;
  private long lastSentNanos;
  private boolean collecting;
  private boolean lastRejected;
  private boolean commandsRejected;

  /** Determines when the next batch may be sent. Opening and closing use the same states. */
  private enum State {
    /** Not started; commands are only queued. */
    NEW,
    /** Sends as soon as no batch is in flight and a command or renewal is due. */
    ACTIVE,
    /** Waits briefly for more commands. */
    LINGERING,
    /** Waits after a failure, until the backoff ends or a leader is known. */
    BACKING_OFF,
    /** Dispatches a response and collects the resulting commands for one batch. */
    DISPATCHING,
    /** Final; every command fails immediately. */
    STOPPED
  }

  /** The session whose batches are paced. */
  interface Session {

    /** Returns the session; null until it is open. */
    @Nullable LiveSession current();

    boolean isClosing();

    /** See {@link Reconciliation#isScanning}. */
    boolean isScanning();

    boolean isReconciling();

    /** Takes the commands of the next batch. */
    List<PendingCommand> nextCalls();

    /**
     * Sends a batch, and returns its send time.
     *
     * @param open null for the batch that opens a session, which has no calls
     */
    long sendBatch(@Nullable LiveSession open, List<PendingCommand> calls);
  }

  BatchPacer(
      Session session,
      BatchSender sender,
      Outbox outbox,
      Transport transport,
      ClientRuntime runtime,
      RenewalSchedule schedule,
      int batchSize,
      ClientMetrics meters) {
    this.session = session;
    this.sender = sender;
    this.outbox = outbox;
    this.transport = transport;
    this.runtime = runtime;
    this.schedule = schedule;
    this.batchSize = batchSize;
    this.meters = meters;
    this.linger = new BatchLinger(runtime::nowNanos);
  }

  void start() {
    activateFrom(State.NEW);
    sendWhenReady();
  }

  void stop() {
    state = State.STOPPED;
    cancelWakeUp();
  }

  boolean isStopped() {
    return state == State.STOPPED;
  }

  long renewalIntervalNanos() {
    return Math.min(schedule.intervalNanos(), transport.idleNanosMax());
  }

  void callerAnswered() {
    linger.callerAnswered();
  }

  /** Ends a backoff because a new leader is known. */
  void leaderKnown() {
    if (sender.leaderKnown() && state == State.BACKING_OFF) {
      sendNextBatch();
    }
  }

  /** Sends no batch until {@link #endCollecting}. */
  void beginCollecting() {
    collecting = true;
  }

  void endCollecting() {
    collecting = false;
    sendWhenReady();
  }

  /** Runs the handler of a batch's response, whose commands then share the next batch. */
  void dispatch(BatchSender.InFlightBatch sent, Runnable handler) {
    state = State.DISPATCHING;
    try {
      handler.run();
    } finally {
      activateFrom(State.DISPATCHING);
      linger.onReply(outbox.size(), sent.firstSentNanos);
      sendWhenReady(); // even after an error, so that renewals continue
    }
  }

  /** A rejected batch renewed nothing, so the next one must not wait for a renewal interval. */
  void rejected(BatchSender.InFlightBatch sent) {
    lastRejected = true;
    commandsRejected = !sent.calls.isEmpty();
  }

  /** See {@link BatchSender.Owner#prefersRenewal}. */
  boolean prefersRenewal() {
    return isRenewalDue() || (session.current() != null && commandPauseNanos() > 0);
  }

  /** Sends the next batch if it is due, and otherwise schedules it. */
  void sendWhenReady() {
    if ((state != State.ACTIVE && state != State.LINGERING) || collecting || sender.isBusy()) {
      return;
    }
    long pauseNanos = sender.pauseNanos();
    if (pauseNanos > 0) {
      scheduleWakeUp(pauseNanos, this::sendNextBatch);
      state = State.BACKING_OFF; // new commands do not extend the backoff
    } else if (outbox.isEmpty() || linger.isComplete(outbox.size())) {
      sendNextBatch();
    } else if (state != State.LINGERING) {
      startLinger();
    }
  }

  /** Like {@link #sendWhenReady}, but an idle client first waits briefly for a second command. */
  void sendWithNextCommand() {
    if (state == State.ACTIVE && outbox.size() == 1 && !sender.isBusy()) {
      scheduleWakeUp(BatchLinger.DEFERRAL_NANOS, this::sendWhenReady);
    } else {
      sendWhenReady();
    }
  }

  private void startLinger() {
    scheduleWakeUp(BatchLinger.PAUSE_NANOS, this::onLingerTimeout);
    state = State.LINGERING;
  }

  private void onLingerTimeout() {
    if (state != State.LINGERING) {
      return;
    }
    if (linger.isCompleteAfterPause(outbox.size())) {
      sendNextBatch();
    } else {
      startLinger();
    }
  }

  private void sendNextBatch() {
    if (state == State.STOPPED || sender.isBusy()) {
      return;
    }
    cancelWakeUp();
    if (session.isScanning()) {
      return;
    }
    LiveSession open = session.current();
    if (open == null && session.isClosing()) {
      outbox.drain(call -> call.answer(new CommandResult.SessionGone()));
      return;
    }
    long pauseNanos = commandPauseNanos();
    if (pauseNanos > 0) {
      sendDuringPause(open, pauseNanos);
      return;
    }
    if (omitsCommands(open)) {
      send(open, List.of());
      return;
    }
    List<PendingCommand> calls = session.nextCalls();
    meters.unsent(outbox.size());
    long untilRenewalNanos = renewalIntervalNanos() - (runtime.nowNanos() - lastSentNanos);
    if (calls.isEmpty() && untilRenewalNanos > 0 && !lastRejected) {
      scheduleWakeUp(untilRenewalNanos, this::sendNextBatch);
      return;
    }
    send(open, calls);
  }

  /** Sends only what a member exempts from its budget. */
  private void sendDuringPause(@Nullable LiveSession open, long pauseNanos) {
    List<PendingCommand> calls =
        omitsCommands(open)
            ? List.of()
            : outbox.nextDuringPause(Math.min(batchSize, Work.EXEMPT_COMMANDS_MAX));
    if (open != null && (!calls.isEmpty() || isRenewalDue())) {
      meters.unsent(outbox.size());
      send(open, calls);
    } else {
      scheduleWakeUp(Math.min(pauseNanos, nanosUntilRenewal()), this::sendNextBatch);
    }
  }

  /** Commands need an open session, and a due renewal omits those that may be rejected again. */
  private boolean omitsCommands(@Nullable LiveSession open) {
    return open == null || (commandsRejected && isRenewalDue());
  }

  private void send(@Nullable LiveSession open, List<PendingCommand> calls) {
    lastRejected = false;
    commandsRejected = false;
    meters.batchSent(calls.size());
    lastSentNanos = session.sendBatch(open, calls);
  }

  /**
   * Returns how much longer the queued commands wait, because the store is overloaded. Nothing is
   * renewed during a reconciliation, so its command must not wait.
   */
  private long commandPauseNanos() {
    return runtime.isClosing() || session.isReconciling() ? 0 : transport.pauseNanos();
  }

  private boolean isRenewalDue() {
    return nanosUntilRenewal() <= 0;
  }

  private long nanosUntilRenewal() {
    LiveSession open = session.current();
    return open == null || session.isClosing()
        ? Long.MAX_VALUE
        : schedule.intervalNanos() - (runtime.nowNanos() - open.renewedNanos());
  }

  private void scheduleWakeUp(long delayNanos, Runnable task) {
    cancelWakeUp();
    wakeUp = runtime.wakeAfter(delayNanos, task);
  }

  void cancelWakeUp() {
    activateFrom(State.BACKING_OFF);
    activateFrom(State.LINGERING);
    if (wakeUp != null) {
      wakeUp.cancel();
      wakeUp = null;
    }
  }

  private void activateFrom(State expected) {
    if (state == expected) {
      state = State.ACTIVE;
    }
  }
}
