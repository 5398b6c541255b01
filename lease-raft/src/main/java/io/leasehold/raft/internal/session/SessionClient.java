package io.leasehold.raft.internal.session;

import io.leasehold.Subscription;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.meters.ClientMetrics.Limit;
import io.leasehold.raft.internal.meters.ClientMetrics.RenewalOutcome;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.Work;
import io.leasehold.time.Timer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens, renews and closes the client's session, and groups its commands into batches.
 *
 * <p>One batch is in flight at a time. An idle client sends a command immediately, unless more are
 * expected ({@link BatchLinger}). Commands that arrive meanwhile share the next batch, as in group
 * commit. Every batch renews the session; an empty one is sent when a renewal is due.
 *
 * <p>{@link BatchSender} retries a batch, and {@link Reconciliation} applies its response. The
 * commands of a rejected batch are requeued for a new sequence number. Confined to the strand.
 */
public final class SessionClient implements BatchSender.Owner, Reconciliation.Sender {

  private static final QueuedLogger LOG = QueuedLogger.of(SessionClient.class);

  private final Transport transport;
  private final ClientRuntime runtime;
  private final Supplier<SessionId> newIds;
  private final ClientSettings settings;
  private final RenewalSchedule schedule;
  private final ClientMetrics meters;
  private final BatchSender sender;
  private final BatchLinger linger;
  private final Outbox outbox = new Outbox();
  private final Transport.Deadline deadline;

  /** The commands that the stop has failed, and that {@link PendingReleases} may send later. */
  private final Set<Command> unfinished = new LinkedHashSet<>();

  @SuppressWarnings("NullAway.Init") // set by start
  private SessionListener listener;

  @SuppressWarnings("NullAway.Init") // set by start
  private Reconciliation reconciliation;

  private State state = State.NEW;
  private volatile @Nullable LiveSession session;
  private volatile boolean suspendPending;
  private Timer.@Nullable Cancellable wakeUp;
  private long sequence;
  private long lastSentNanos;
  private boolean collecting;
  private boolean lastRejected;
  private boolean commandsRejected;
  private long answeredIndex;
  private String stopReason = "";

  private boolean closing;

  /** The latest attempt to close a large session; null unless one is closing. */
  private @Nullable PendingCommand abandon;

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

  public SessionClient(
      Transport transport,
      ClientRuntime runtime,
      Supplier<SessionId> newIds,
      ClientSettings settings,
      ClientMetrics meters) {
    this.transport = transport;
    this.runtime = runtime;
    this.newIds = newIds;
    this.settings = settings;
    this.meters = meters;
    this.schedule = new RenewalSchedule(settings.sessionTtl().dividedBy(3).toNanos());
    this.deadline = schedule.deadline(runtime::nowNanos);
    this.linger = new BatchLinger(runtime::nowNanos);
    this.sender = new BatchSender(runtime, schedule, this, meters);
  }

  /**
   * Opens the session as soon as the store is reachable. Call once, before any other use.
   *
   * @return the subscription to the transport's events
   */
  public Subscription start(SessionListener listener) {
    this.listener = listener;
    reconciliation = new Reconciliation(transport, runtime, settings, listener, this, meters);
    Subscription events = transport.watch(new Subscriber());
    runtime.run(() -> {
      activateFrom(State.NEW);
      sendWhenReady();
    });
    return events;
  }

  private void activateFrom(State expected) {
    if (state == expected) {
      state = State.ACTIVE;
    }
  }

  public RenewalSchedule schedule() {
    return schedule;
  }

  /** Returns the time between two batches while there are no commands to send. */
  public long renewalIntervalNanos() {
    return Math.min(schedule.intervalNanos(), transport.idleNanosMax());
  }

  /** See {@link Transport#notReadyReason}. */
  public Optional<String> notReadyReason() {
    return transport.notReadyReason();
  }

  /**
   * Whether the outbox is full. If so, counts a rejection, and the caller must fail its request.
   */
  public boolean isOverloaded() {
    boolean overloaded = outbox.size() >= settings.callsMax();
    if (overloaded) {
      meters.limitReached(Limit.NODE);
    }
    return overloaded;
  }

  /** Whether two more commands would be accepted, and fit in the next batch. */
  boolean hasRoomForTwo() {
    return outbox.size() + 2 <= Math.min(settings.callsMax(), settings.batchSize());
  }

  /** Notes that a caller has completed and may call again soon. */
  public void callerAnswered() {
    linger.callerAnswered();
  }

  /** Ends a backoff because a new leader is known. */
  private void leaderKnown() {
    if (sender.leaderKnown() && state == State.BACKING_OFF) {
      sendNextBatch();
    }
  }

  /** Returns the session; null until it is open. */
  public @Nullable LiveSession current() {
    return session;
  }

  /** Whether changes of checkpoints are sent. Otherwise they wait for {@link #gateSeenOpen}. */
  public boolean isGateOpen() {
    return outbox.isGateOpen();
  }

  /**
   * Notes that a read in this session has shown an open gate. That is forgotten with the session,
   * because the next one may be in another cluster.
   */
  public void gateSeenOpen(@Nullable LiveSession readIn) {
    if (readIn != null && readIn == session && !outbox.isGateOpen()) {
      outbox.openGate();
      sendWhenReady();
    }
  }

  /** Announces a call of {@link #distrustClock}. Safe on any thread. */
  public void noteSuspend() {
    suspendPending = true;
  }

  /** Whether the send times may predate a suspend, so that no deadline is reliable. */
  public boolean isSuspendPending() {
    return suspendPending;
  }

  /** Discards all send times after the clock has stalled, so that no deadline counts from them. */
  public void distrustClock() {
    suspendPending = false;
    if (session != null) {
      session.distrust(runtime.nowNanos());
    }
    sender.distrustClock();
  }

  @Override
  public boolean isClosing() {
    return closing;
  }

  @Override
  public void resume() {
    sendWhenReady();
  }

  public PendingCommand send(Command command, Consumer<CommandResult> onResult) {
    PendingCommand call = new PendingCommand(command, onResult);
    send(call);
    return call;
  }

  /** Queues a release that a caller awaits. It does not wait out the pause after an overload. */
  public void sendAwaited(Command release, Consumer<CommandResult> onResult) {
    PendingCommand call = new PendingCommand(release, onResult);
    call.awaited = true;
    send(call);
  }

  /**
   * Returns how much longer the queued commands wait, because the store is overloaded. Nothing is
   * renewed during a reconciliation, so its command must not wait.
   */
  private long commandPauseNanos() {
    return runtime.isClosing() || reconciliation.isReconciling() ? 0 : transport.pauseNanos();
  }

  /** Queues a command. It receives exactly one result, unless it is withdrawn. */
  @Override
  public void send(PendingCommand call) {
    if (state == State.STOPPED) {
      failStopped(call, false);
      return;
    }
    outbox.add(call);
    meters.unsent(outbox.size());
    if (outbox.size() == 1 && sender.isRenewing()) {
      transport.hurry();
    }
    sendWhenReady();
  }

  /** Runs two tasks, and sends no batch in between. */
  void collect(Runnable first, Runnable second) {
    collecting = true;
    try {
      first.run();
      second.run();
    } finally {
      collecting = false;
      sendWhenReady();
    }
  }

  /**
   * Closes the session after the queued commands. A large session is abandoned instead, which
   * leaves the releases to the leader. No new session is opened.
   *
   * @param onClosed receives whether the store confirmed that nothing is held
   */
  public void closeSession(Consumer<Boolean> onClosed) {
    closing = true;
    if (session == null && !sender.isBusy()) {
      onClosed.accept(true);
      return;
    }
    reconciliation.cancelScan();
    if (reconciliation.isLarge()) {
      abandon = newAbandon();
    }
    send(
        new PendingCommand(
            new Command.CloseSession(),
            result -> onClosed.accept(!(result instanceof CommandResult.Stopped))));
  }

  /**
   * Stops sending, and fails all pending and future commands.
   *
   * @param why the cause, appended to error messages
   */
  public void stop(String why) {
    state = State.STOPPED;
    stopReason = why;
    reconciliation.cancelScan();
    cancelWakeUp();
    BatchSender.InFlightBatch sent = sender.abandon();
    if (sent != null) {
      sent.calls.forEach(call -> failStopped(call, true));
    }
    outbox.drain(call -> failStopped(call, false));
  }

  private void failStopped(PendingCommand call, boolean mayHaveBeenApplied) {
    if (PendingReleases.isRecorded(call.command())) {
      unfinished.add(call.command());
    }
    call.answer(new CommandResult.Stopped(stopReason, mayHaveBeenApplied));
  }

  /** Returns the batches with the releases that this client could not commit before it stopped. */
  public List<Batch> unfinishedBatches() {
    LiveSession last = session;
    return last == null ? List.of() : PendingReleases.batchesOf(last.id(), sequence, unfinished);
  }

  private void sendWhenReady() {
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
    if (reconciliation.isScanning()) {
      return;
    }
    LiveSession open = session;
    if (open == null && isClosing()) {
      outbox.drain(call -> call.answer(new CommandResult.SessionGone()));
      return;
    }
    long pauseNanos = commandPauseNanos();
    if (pauseNanos > 0) {
      sendDuringPause(open, pauseNanos);
      return;
    }
    if (open == null) {
      Command opening = new Command.OpenSession(transport.node(), settings.sessionTtl().toNanos());
      sequence = 0;
      sendBatch(transport.sessionBeingOpened().orElseGet(newIds), List.of(opening), List.of());
      return;
    }
    // Renews with an empty batch, because the commands may be rejected again.
    if (commandsRejected && isRenewalDue()) {
      sendBatch(open.id(), List.of(), List.of());
      return;
    }
    List<PendingCommand> calls = nextCalls();
    meters.unsent(outbox.size());
    long untilRenewalNanos = renewalIntervalNanos() - (runtime.nowNanos() - lastSentNanos);
    if (calls.isEmpty() && untilRenewalNanos > 0 && !lastRejected) {
      scheduleWakeUp(untilRenewalNanos, this::sendNextBatch);
      return;
    }
    sendCalls(open, calls);
  }

  private List<PendingCommand> nextCalls() {
    if (abandon == null) {
      return outbox.next(settings.batchSize());
    }
    abandon.withdraw(); // A rejected attempt is back in the outbox, but needs a batch of its own.
    abandon = newAbandon();
    return List.of(abandon);
  }

  private PendingCommand newAbandon() {
    return new PendingCommand(
        new Command.AbandonSession(),
        result -> {
          if (result instanceof CommandResult.Applied applied
              && applied.reply() instanceof Reply.SessionClosed) {
            outbox.drain(call -> call.answer(new CommandResult.SessionGone()));
          }
        });
  }

  /** Sends only what a member exempts from its budget. */
  private void sendDuringPause(@Nullable LiveSession open, long pauseNanos) {
    List<PendingCommand> calls =
        open == null || (commandsRejected && isRenewalDue())
            ? List.of()
            : outbox.nextDuringPause(Math.min(settings.batchSize(), Work.EXEMPT_COMMANDS_MAX));
    if (open != null && (!calls.isEmpty() || isRenewalDue())) {
      meters.unsent(outbox.size());
      sendCalls(open, calls);
    } else {
      scheduleWakeUp(Math.min(pauseNanos, nanosUntilRenewal()), this::sendNextBatch);
    }
  }

  private void sendCalls(LiveSession open, List<PendingCommand> calls) {
    Command[] commands = new Command[calls.size()];
    Arrays.setAll(commands, i -> calls.get(i).command());
    sendBatch(open.id(), List.of(commands), calls);
  }

  private void sendBatch(SessionId id, List<Command> commands, List<PendingCommand> calls) {
    sequence++;
    lastRejected = false;
    commandsRejected = false;
    meters.batchSent(calls.size());
    lastSentNanos = sender.send(Batch.of(id, sequence, commands), calls);
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    CompletionStage<BatchReply> reply = transport.propose(batch, attempt, deadline);
    return reconciliation.isLarge() && !isClosing()
        ? reply.thenCompose(reconciliation::awaitJournal)
        : reply;
  }

  @Override
  public void rejected(BatchSender.InFlightBatch sent) {
    ended(sent, RenewalOutcome.REJECTED);
    // The rejected batch renewed nothing, so the next one must not wait for a renewal interval.
    lastRejected = true;
    commandsRejected = !sent.calls.isEmpty();
    requeue(sent.calls);
    sendWhenReady();
  }

  @Override
  public void requeue(List<PendingCommand> calls) {
    calls.forEach(PendingCommand::rejected);
    outbox.putBack(calls);
    meters.unsent(outbox.size());
  }

  @Override
  public boolean prefersRenewal() {
    return isRenewalDue() || (session != null && commandPauseNanos() > 0);
  }

  private boolean isRenewalDue() {
    return nanosUntilRenewal() <= 0;
  }

  private long nanosUntilRenewal() {
    LiveSession open = session;
    return open == null || isClosing()
        ? Long.MAX_VALUE
        : schedule.intervalNanos() - (runtime.nowNanos() - open.renewedNanos());
  }

  private void ended(BatchSender.InFlightBatch sent, RenewalOutcome outcome) {
    meters.renewalEnded(outcome, runtime.nowNanos() - sent.firstSentNanos);
  }

  @Override
  public void onReply(BatchSender.InFlightBatch sent, BatchReply reply) {
    state = State.DISPATCHING;
    try {
      answered(sent, reply);
    } finally {
      activateFrom(State.DISPATCHING);
      linger.onReply(outbox.size(), sent.firstSentNanos);
      sendWhenReady(); // even after an error, so that renewals continue
    }
  }

  private void answered(BatchSender.InFlightBatch sent, BatchReply reply) {
    switch (reply.status()) {
      case APPLIED -> applied(sent, reply);
      case SESSION_UNKNOWN, STALE -> lost(sent, reply.status());
      case REFUSED -> refused(sent);
    }
  }

  private void applied(BatchSender.InFlightBatch sent, BatchReply reply) {
    schedule.renewed(sent.firstSentNanos);
    LiveSession renewed = session;
    if (renewed == null) {
      opened(sent, reply);
      return;
    }
    answeredIndex = reply.index();
    reconciliation.applied(sent, reply, renewed);
  }

  private void opened(BatchSender.InFlightBatch sent, BatchReply reply) {
    // A session's sequence numbers start from the log index at which it was opened.
    sequence = reply.index();
    SessionId id = sent.batch.origin().orElseThrow().session();
    LiveSession opened = new LiveSession(id, sent.firstSentNanos);
    if (!sent.renews()) {
      opened.distrust(runtime.nowNanos());
    }
    ended(sent, sent.renews() ? RenewalOutcome.ACKNOWLEDGED : RenewalOutcome.UNCONFIRMED);
    session = opened;
    reconciliation.clear();
    if (!transport.isScratch()) {
      LOG.info("Session of node {} is open", transport.node());
    }
  }

  private void lost(BatchSender.InFlightBatch sent, BatchReply.Status status) {
    if (status == BatchReply.Status.STALE) {
      LOG.error(
          "The store's sequence number for this session is ahead of this node's; starting a new session");
    }
    ended(sent, RenewalOutcome.SESSION_LOST);
    sessionGone();
    sent.calls.forEach(call -> call.answer(new CommandResult.SessionGone()));
  }

  /** Handles the end of a session that the event stream reports. */
  private void sessionEnded(SessionId id) {
    LiveSession current = session;
    if (current != null && current.id().equals(id)) {
      sessionGone();
      BatchSender.InFlightBatch sent = sender.abandon();
      cancelWakeUp();
      if (sent != null) {
        sent.calls.forEach(call -> call.answer(new CommandResult.SessionGone()));
      }
      sendWhenReady();
    }
  }

  private void sessionGone() {
    LiveSession gone = session;
    session = null;
    reconciliation.clear();
    List<PendingCommand> changes = outbox.closeGate();
    if (gone != null) {
      listener.sessionLost(gone);
    }
    changes.forEach(call -> call.answer(new CommandResult.SessionGone()));
  }

  private void refused(BatchSender.InFlightBatch sent) {
    LOG.error(
        "The store refused a batch of {} commands; its session limit may be reached",
        sent.calls.size());
    ended(sent, RenewalOutcome.REFUSED);
    sender.slowDown();
    sent.calls.forEach(call ->
        call.answer(new CommandResult.Applied(new Reply.Refused("the batch was refused"), 0)));
  }

  private void scheduleWakeUp(long delayNanos, Runnable task) {
    cancelWakeUp();
    wakeUp = runtime.wakeAfter(delayNanos, task);
  }

  private void cancelWakeUp() {
    activateFrom(State.BACKING_OFF);
    activateFrom(State.LINGERING);
    if (wakeUp != null) {
      wakeUp.cancel();
      wakeUp = null;
    }
  }

  /** Moves the transport's events for this session onto the strand. */
  private final class Subscriber implements LeaseStore.Watcher {

    @Override
    public void applied(long index, List<Event> events) {
      LiveSession current = session;
      if (current == null) {
        return;
      }
      List<Runnable> tasks = new ArrayList<>();
      for (Event event : events) {
        if (event.holder().session().equals(current.id())) {
          tasks.add(() -> onEvent(event, index));
        }
      }
      runtime.runAll(tasks);
    }

    /**
     * Responses report the same events and are authoritative; the stream is usually just faster. A
     * lagging replica can report a grant that has since ended, so those up to the last response are
     * ignored.
     */
    private void onEvent(Event event, long index) {
      if (event instanceof Event.SessionEnded ended) {
        sessionEnded(ended.holder().session());
        return;
      }
      LiveSession current = session;
      if (current == null || !current.id().equals(event.holder().session())) {
        return;
      }
      reconciliation.journal().add(index, event);
      if (event instanceof Event.Granted granted) {
        if (index > answeredIndex) {
          listener.handedOverEarly(granted, index);
        }
      } else {
        listener.ended(event);
      }
    }

    @Override
    public void replaced(long index) {
      runtime.run(() -> {
        reconciliation.journal().snapshotInstalled(index);
        // The response to this no-op contains the events that were skipped.
        send(Placeholders.BARRIER, _ -> {});
      });
    }

    @Override
    public void leaderChanged(Optional<String> leader) {
      if (leader.isPresent()) {
        runtime.run(SessionClient.this::leaderKnown);
      }
    }

    /** Grants stay valid until their deadlines, since the cluster still honors them. */
    @Override
    public void stopped(String why) {
      runtime.run(listener::rescheduleDeadlines);
      runtime.run(() -> {
        stop(why);
        listener.storeStopped(why);
      });
    }
  }
}
