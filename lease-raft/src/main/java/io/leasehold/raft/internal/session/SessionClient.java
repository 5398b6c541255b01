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
 * <p>{@link BatchPacer} decides when a batch is sent, {@link BatchSender} retries it, and {@link
 * Reconciliation} applies its response. The commands of a rejected batch are requeued for a new
 * sequence number. Confined to the strand.
 */
public final class SessionClient
    implements BatchPacer.Session, BatchSender.Owner, Reconciliation.Sender {

  private static final QueuedLogger LOG = QueuedLogger.of(SessionClient.class);

  private final Transport transport;
  private final ClientRuntime runtime;
  private final Supplier<SessionId> newIds;
  private final ClientSettings settings;
  private final RenewalSchedule schedule;
  private final ClientMetrics meters;
  private final BatchSender sender;
  private final BatchPacer pacer;
  private final Outbox outbox = new Outbox();
  private final Transport.Deadline deadline;

  /** The commands that the stop has failed, and that {@link PendingReleases} may send later. */
  private final Set<Command> unfinished = new LinkedHashSet<>();

  @SuppressWarnings("NullAway.Init") // set by start
  private SessionListener listener;

  @SuppressWarnings("NullAway.Init") // set by start
  private Reconciliation reconciliation;

  private volatile @Nullable LiveSession session;
  private volatile boolean suspendPending;
  private long sequence;
  private long answeredIndex;
  private String stopReason = "";
  private boolean closing;

  /** The latest attempt to close a large session; null unless one is closing. */
  private @Nullable PendingCommand abandon;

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
    this.sender = new BatchSender(runtime, schedule, this, meters);
    this.pacer =
        new BatchPacer(
            this, sender, outbox, transport, runtime, schedule, settings.batchSize(), meters);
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
    runtime.run(pacer::start);
    return events;
  }

  public RenewalSchedule schedule() {
    return schedule;
  }

  /** Returns the time between two batches while there are no commands to send. */
  public long renewalIntervalNanos() {
    return pacer.renewalIntervalNanos();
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

  /** Whether the session is open, and its pending commands are at most this many barriers. */
  boolean hasOnlyBarriers(int most) {
    return session != null
        && !closing
        && !pacer.isStopped()
        && outbox.size() <= most
        && outbox.hasOnlyBarriers()
        && sender.hasOnlyBarriers();
  }

  /** Notes that a caller has completed and may call again soon. */
  public void callerAnswered() {
    pacer.callerAnswered();
  }

  /** Returns the session; null until it is open. */
  @Override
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
      pacer.sendWhenReady();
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
  public boolean isScanning() {
    return reconciliation.isScanning();
  }

  @Override
  public boolean isReconciling() {
    return reconciliation.isReconciling();
  }

  @Override
  public void resume() {
    pacer.sendWhenReady();
  }

  public PendingCommand send(Command command, Consumer<CommandResult> onResult) {
    PendingCommand call = new PendingCommand(command, onResult);
    send(call);
    return call;
  }

  /**
   * Queues a release that a caller awaits. It does not wait out the pause after an overload.
   *
   * @param deferred whether an idle client first waits briefly for another command
   */
  public void sendAwaited(Command release, boolean deferred, Consumer<CommandResult> onResult) {
    PendingCommand call = new PendingCommand(release, onResult);
    call.awaited = true;
    call.deferred = deferred;
    send(call);
  }

  /** Queues a command. It receives exactly one result, unless it is withdrawn. */
  @Override
  public void send(PendingCommand call) {
    if (pacer.isStopped()) {
      failStopped(call, false);
      return;
    }
    outbox.add(call);
    meters.unsent(outbox.size());
    if (outbox.size() == 1 && sender.isRenewing()) {
      transport.hurry();
    }
    if (call.deferred) {
      pacer.sendWithNextCommand();
    } else {
      pacer.sendWhenReady();
    }
  }

  /** Runs two tasks, and sends no batch in between. */
  void collect(Runnable first, Runnable second) {
    pacer.beginCollecting();
    try {
      first.run();
      second.run();
    } finally {
      pacer.endCollecting();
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
    pacer.stop();
    stopReason = why;
    reconciliation.cancelScan();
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

  @Override
  public List<PendingCommand> nextCalls() {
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

  @Override
  public long sendBatch(@Nullable LiveSession open, List<PendingCommand> calls) {
    if (open == null) {
      Command opening = new Command.OpenSession(transport.node(), settings.sessionTtl().toNanos());
      sequence = 1;
      SessionId id = transport.sessionBeingOpened().orElseGet(newIds);
      return sender.send(Batch.of(id, sequence, List.of(opening)), calls);
    }
    Command[] commands = new Command[calls.size()];
    Arrays.setAll(commands, i -> calls.get(i).command());
    return sender.send(Batch.of(open.id(), ++sequence, List.of(commands)), calls);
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
    pacer.rejected(sent);
    requeue(sent.calls);
    pacer.sendWhenReady();
  }

  @Override
  public void requeue(List<PendingCommand> calls) {
    calls.forEach(PendingCommand::rejected);
    outbox.putBack(calls);
    meters.unsent(outbox.size());
  }

  @Override
  public boolean prefersRenewal() {
    return pacer.prefersRenewal();
  }

  private void ended(BatchSender.InFlightBatch sent, RenewalOutcome outcome) {
    meters.renewalEnded(outcome, runtime.nowNanos() - sent.firstSentNanos);
  }

  @Override
  public void onReply(BatchSender.InFlightBatch sent, BatchReply reply) {
    pacer.dispatch(sent, () -> answered(sent, reply));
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
      pacer.cancelWakeUp();
      if (sent != null) {
        sent.calls.forEach(call -> call.answer(new CommandResult.SessionGone()));
      }
      pacer.sendWhenReady();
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
        runtime.run(pacer::leaderKnown);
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
