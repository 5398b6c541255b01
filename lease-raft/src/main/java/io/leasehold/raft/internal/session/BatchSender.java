package io.leasehold.raft.internal.session;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.meters.ClientMetrics.AttemptFailure;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.Timer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends one batch at a time and retries it. Every batch is also a renewal.
 *
 * <p>After a failure or timeout the batch is resent, to another member, until an attempt gets a
 * response. The sequence number stays the same, so the store applies it at most once. The batch
 * returns to its owner only if every attempt was definitely rejected. Confined to the strand.
 *
 * <p>The commands may be the cause of a rejection. While a renewal is due or commands pause, every
 * other attempt after a rejection therefore omits them. The store applies only one of the two
 * forms, and the response shows which.
 */
final class BatchSender {

  private static final QueuedLogger LOG = QueuedLogger.of(BatchSender.class);

  private static final long BACKOFF_NANOS_FIRST = 5_000_000L;
  private static final long BACKOFF_NANOS_MAX = 250_000_000L;

  /**
   * The number of failures for which the backoff stays short. They span an election, during which
   * all callers are waiting.
   */
  private static final int ELECTION_FAILURES_MAX = 12;

  private static final long ELECTION_BACKOFF_NANOS = 40_000_000L;

  private static final int FAILURES_REFUSED = Integer.MAX_VALUE / 2;

  private final ClientRuntime runtime;
  private final RenewalSchedule schedule;
  private final Owner owner;
  private final ClientMetrics meters;

  private @Nullable InFlightBatch inFlight;
  private Timer.@Nullable Cancellable nextAttempt;
  private int failures;
  private int attempts;

  BatchSender(ClientRuntime runtime, RenewalSchedule schedule, Owner owner, ClientMetrics meters) {
    this.runtime = runtime;
    this.schedule = schedule;
    this.owner = owner;
    this.meters = meters;
  }

  /** The source of the batches. Called on the strand. */
  interface Owner {

    /** Makes one attempt; see {@link Transport#propose}. */
    CompletionStage<BatchReply> propose(Batch batch, int attempt);

    /** An attempt received a response. */
    void onReply(InFlightBatch sent, BatchReply reply);

    /** No attempt has reached the log or ever will. */
    void rejected(InFlightBatch sent);

    /** Takes back commands that were not applied and never will be. */
    void requeue(List<PendingCommand> calls);

    /** Whether a renewal is due, or the commands should pause. */
    boolean prefersRenewal();
  }

  /** A batch and the state of its attempts. */
  static final class InFlightBatch {
    final Batch batch;
    List<PendingCommand> calls;
    final long firstSentNanos;
    private int attempts;
    private int outstanding;
    private boolean mayBeApplied;
    private boolean lastRejected;
    private boolean commandsOmitted;

    /** Whether the response may extend deadlines; false once the send time is unreliable. */
    private boolean renews = true;

    private InFlightBatch(Batch batch, List<PendingCommand> calls, long firstSentNanos) {
      this.batch = batch;
      this.calls = calls;
      this.firstSentNanos = firstSentNanos;
    }

    boolean renews() {
      return renews;
    }
  }

  boolean isBusy() {
    return inFlight != null;
  }

  boolean hasOnlyBarriers() {
    return inFlight == null || PendingCommand.areBarriers(inFlight.calls);
  }

  /** Whether the batch in flight is only a renewal. */
  boolean isRenewing() {
    return inFlight != null && inFlight.batch.commands().isEmpty();
  }

  /**
   * Sends a batch; no other may be in flight.
   *
   * @return the time just before the first attempt, from which deadlines count despite any retries
   */
  long send(Batch batch, List<PendingCommand> calls) {
    InFlightBatch sent = new InFlightBatch(batch, calls, runtime.nowNanos());
    inFlight = sent;
    calls.forEach(PendingCommand::markSent);
    attempt(sent);
    return sent.firstSentNanos;
  }

  /** Drops and returns the batch in flight. Its responses are ignored. */
  @Nullable InFlightBatch abandon() {
    InFlightBatch sent = inFlight;
    inFlight = null;
    cancelNextAttempt();
    return sent;
  }

  /** Prevents the batch in flight from extending any deadline. */
  void distrustClock() {
    if (inFlight != null) {
      inFlight.renews = false;
    }
  }

  /** Returns the backoff before the next batch; zero if nothing failed since the last response. */
  long pauseNanos() {
    return failures == 0 ? 0 : backoffNanos();
  }

  /** Applies the maximum backoff to the next batch. */
  void slowDown() {
    failures = FAILURES_REFUSED;
  }

  /**
   * Retries immediately, if backing off, because a new leader is known.
   *
   * @return whether the next batch may skip its backoff too
   */
  boolean leaderKnown() {
    if (failures >= FAILURES_REFUSED) {
      return false;
    }
    failures = Math.min(failures, 1);
    InFlightBatch sent = inFlight;
    if (sent != null && sent.outstanding == 0) {
      attempt(sent);
    }
    return true;
  }

  private void attempt(InFlightBatch sent) {
    sent.outstanding++;
    int attempt = attempts++;
    attemptAfter(schedule.attemptNanos(sent.attempts++), sent);
    sent.commandsOmitted =
        sent.lastRejected
            && !sent.commandsOmitted
            && !sent.calls.isEmpty()
            && owner.prefersRenewal();
    sent.lastRejected = false; // a timeout is not a rejection
    Batch batch = sent.commandsOmitted ? new Batch(sent.batch.origin(), List.of()) : sent.batch;
    try {
      owner
          .propose(batch, attempt)
          .whenComplete((reply, error) -> runtime.run(() -> ended(sent, reply, error)));
    } catch (RuntimeException e) {
      ended(sent, null, e);
    }
  }

  private void overdue(InFlightBatch sent) {
    if (inFlight == sent) {
      if (sent.outstanding > 0) {
        // Count the timeout. Attempts that ended with an error are already counted.
        failures++;
        meters.attemptFailed(AttemptFailure.UNANSWERED);
      }
      attempt(sent);
    }
  }

  private void ended(InFlightBatch sent, @Nullable BatchReply reply, @Nullable Throwable error) {
    if (inFlight != sent) {
      return;
    }
    if (reply != null) {
      cancelNextAttempt();
      inFlight = null;
      failures = 0;
      attempts = 0;
      if (reply.status() == BatchReply.Status.APPLIED && reply.replies().isEmpty()) {
        owner.requeue(sent.calls);
        sent.calls = List.of();
      }
      owner.onReply(sent, reply);
    } else {
      failed(sent, error);
    }
  }

  private void failed(InFlightBatch sent, @Nullable Throwable error) {
    LOG.debug("An attempt to send batch {} failed", sent.batch.origin(), error);
    meters.attemptFailed(AttemptFailure.FAILED);
    sent.outstanding--;
    sent.lastRejected = isCertainlyNotApplied(error);
    sent.mayBeApplied |= !sent.lastRejected;
    failures++;
    if (sent.outstanding == 0 && !sent.mayBeApplied) {
      cancelNextAttempt();
      inFlight = null;
      owner.rejected(sent);
    } else {
      attemptAfter(backoffNanos(), sent);
    }
  }

  private static boolean isCertainlyNotApplied(@Nullable Throwable error) {
    return error != null
        && Futures.unwrap(error) instanceof ProposeException exception
        && exception.certainlyNotApplied();
  }

  private long backoffNanos() {
    long most = failures <= ELECTION_FAILURES_MAX ? ELECTION_BACKOFF_NANOS : BACKOFF_NANOS_MAX;
    int doublings = Math.min(failures - 1, 10);
    return Math.min(most, BACKOFF_NANOS_FIRST << doublings);
  }

  private void attemptAfter(long delayNanos, InFlightBatch sent) {
    cancelNextAttempt();
    nextAttempt = runtime.wakeAfter(delayNanos, () -> overdue(sent));
  }

  private void cancelNextAttempt() {
    if (nextAttempt != null) {
      nextAttempt.cancel();
      nextAttempt = null;
    }
  }
}
