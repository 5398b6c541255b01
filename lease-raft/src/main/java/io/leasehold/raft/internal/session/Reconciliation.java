package io.leasehold.raft.internal.session;

import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.meters.ClientMetrics.RenewalOutcome;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.logging.QueuedLogger;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies each response to the client's grants in the only safe order: report the ended grants,
 * renew the rest, then report the new ones. If the client's and the store's digests differ, nothing
 * is renewed until the session's claims have been compared in full.
 *
 * <p>A small session compares with {@link Command.Reconcile}. A large one uses the {@link
 * ReplicaJournal} if that is complete, and a paged scan otherwise. Confined to the strand.
 */
final class Reconciliation {

  private static final QueuedLogger LOG = QueuedLogger.of(Reconciliation.class);

  private final SessionListener listener;
  private final Sender sender;
  private final Transport transport;
  private final ClientRuntime runtime;
  private final ClientMetrics meters;
  private final ClaimScanner scanner;
  private final int smallSessionMax;
  private final GrantLedger ledger = new GrantLedger();
  private final ReplicaJournal journal = new ReplicaJournal();
  private @Nullable CompletableFuture<Reply.Held> scan;
  private boolean reconciling;

  /** Whether events were lost since the last full comparison. */
  private boolean eventsMissing;

  Reconciliation(
      Transport transport,
      ClientRuntime runtime,
      ClientSettings settings,
      SessionListener listener,
      Sender sender,
      ClientMetrics meters) {
    this.transport = transport;
    this.runtime = runtime;
    this.listener = listener;
    this.sender = sender;
    this.meters = meters;
    this.scanner = new ClaimScanner(transport, runtime.timer(), settings.batchSize());
    this.smallSessionMax = settings.smallSessionMax();
  }

  /** Sends the session's batches. */
  interface Sender {

    void send(PendingCommand call);

    /** Continues sending after a scan. */
    void resume();

    boolean isClosing();
  }

  /** Resets the state when a session opens or ends. */
  void clear() {
    ledger.clear();
    journal.clear();
    eventsMissing = false;
    cancelScan();
  }

  ReplicaJournal journal() {
    return journal;
  }

  /** Whether the session may have too many claims to list or end in one entry. */
  boolean isLarge() {
    return ledger.size() + journal.size() + listener.queuedAcquires() > smallSessionMax;
  }

  boolean isReconciling() {
    return reconciling;
  }

  /** Whether a scan is running. The session must not send a batch meanwhile. */
  boolean isScanning() {
    return scan != null;
  }

  void cancelScan() {
    CompletableFuture<Reply.Held> cancelled = scan;
    scan = null;
    if (cancelled != null) {
      cancelled.cancel(false);
    }
  }

  /**
   * Delays a response whose events were dropped until the journal has them, or until the read from
   * the replica times out. Safe on any thread.
   */
  CompletionStage<BatchReply> awaitJournal(BatchReply reply) {
    if (!reply.newsLost()) {
      return CompletableFuture.completedFuture(reply);
    }
    long previous = reply.index() - 1;
    return transport
        .readAt(previous)
        .thenRun(() -> runtime.run(() -> journal.caughtUp(previous)))
        .handle((_, _) -> reply);
  }

  /**
   * @param renewed the session that the batch was sent in
   */
  void applied(BatchSender.InFlightBatch sent, BatchReply received, LiveSession renewed) {
    BatchReply reply = journal.restore(received);
    eventsMissing |= reply.newsLost();
    // A late renewal must not revive a grant.
    listener.endOverdue();
    if (heldIn(reply).isPresent()) {
      eventsMissing = false;
      // Reset this here, because an error below could skip the Reconcile command's callback.
      reconciling = false;
    }
    // Update the ledger last. If an error leaves an end unreported, the digests differ and nothing
    // is renewed until a comparison finds it.
    dispatchEnded(reply);
    reply.news().forEach(ledger::note);
    reply.replies().forEach(ledger::note);
    for (Event event : reply.news()) {
      if (!(event instanceof Event.Granted)) {
        // Records the ended grants again, because a later batch in the same log entry may have
        // ended a grant that this batch received.
        ledger.note(event);
      }
    }
    boolean agreed = ledger.agreesWith(reply.heldDigest());
    if (agreed && sent.renews()) {
      // The store has confirmed exactly the remaining grants (correctness.md, P8).
      listener.renew(renewed, sent.firstSentNanos);
    }
    meters.renewalEnded(
        agreed && sent.renews() ? RenewalOutcome.ACKNOWLEDGED : RenewalOutcome.UNCONFIRMED,
        runtime.nowNanos() - sent.firstSentNanos);
    dispatchGranted(reply);
    for (int i = 0; i < sent.calls.size(); i++) {
      sent.calls.get(i).answer(new CommandResult.Applied(reply.replies().get(i), reply.index()));
    }
    heldIn(reply).ifPresent(held -> listener.held(held, reply.index()));
    if (eventsMissing || !agreed) {
      reconcile(renewed.id(), reply.index());
    }
  }

  private void dispatchEnded(BatchReply reply) {
    for (Event event : reply.news()) {
      if (!(event instanceof Event.Granted)) {
        listener.ended(event);
      }
    }
    heldIn(reply).ifPresent(held -> endAllBut(held, reply.index()));
  }

  private void endAllBut(Reply.Held held, long index) {
    listener.endedUnless(
        held.holds().stream().map(Reply.Hold::token).collect(Collectors.toSet()), index);
  }

  private void dispatchGranted(BatchReply reply) {
    for (Event event : reply.news()) {
      if (event instanceof Event.Granted granted) {
        listener.handedOver(granted, reply.index());
      }
    }
  }

  private static Optional<Reply.Held> heldIn(BatchReply reply) {
    for (Reply each : reply.replies()) {
      if (each instanceof Reply.Held held) {
        return Optional.of(held);
      }
    }
    return Optional.empty();
  }

  private void reconcile(SessionId session, long index) {
    if (reconciling || sender.isClosing()) {
      return;
    }
    if (!eventsMissing) {
      LOG.warn("This node's grants differ from the store's at index {}; reconciling", index);
      eventsMissing = true;
    }
    if (isLarge()) {
      CompletableFuture<Reply.Held> started = scanner.scan(session, index);
      scan = started;
      var _ =
          started.whenComplete(
              (held, failure) -> runtime.run(() -> scanned(started, held, failure, index)));
    } else {
      reconciling = true;
      sender.send(new PendingCommand(new Command.Reconcile(), _ -> reconciling = false));
    }
  }

  /**
   * Applies a finished scan. Its pages were read at different indexes from {@code index} on. The
   * session has sent nothing since, so the next response reports every change made during the scan,
   * and the ledger ignores those that it already has. The scan renews nothing; that response does,
   * if its digest matches.
   */
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  private void scanned(
      CompletableFuture<Reply.Held> finished,
      Reply.@Nullable Held held,
      @Nullable Throwable failure,
      long index) {
    if (scan != finished) {
      return;
    }
    try {
      if (held == null) {
        LOG.debug("Cannot read this session's claims; retrying after the next response", failure);
        return;
      }
      endAllBut(held, index);
      ledger.note(held);
      // Adds one, because the scan also covers the acquires that the entry at this index queued.
      listener.held(held, index + 1);
      eventsMissing = false;
      sender.send(new PendingCommand(Placeholders.BARRIER, _ -> {}));
    } finally {
      scan = null;
      sender.resume();
    }
  }
}
