package io.leasehold.raft.internal.session;

import io.leasehold.concurrent.Futures;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.raft.meters.ClientMetrics.AttemptFailure;
import io.leasehold.store.ProposeException;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.time.Timer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands this node's batches to the store, one at a time.
 *
 * <p>A batch that gets no answer in time is handed over again, to another member, under the same
 * sequence, until some copy is answered: the store applies one of them at most. Only if every copy
 * was certainly rejected does it come back.
 *
 * <p>Confined to the strand.
 */
final class BatchSender {

  private static final Logger LOG = LoggerFactory.getLogger(BatchSender.class);

  private static final long BACKOFF_NANOS_FIRST = 5_000_000L;
  private static final long BACKOFF_NANOS_MAX = 250_000_000L;

  /** For as long as an election takes a node asks often: nobody can go on before it is over. */
  private static final int FAILURES_OF_AN_ELECTION = 12;

  private static final long BACKOFF_NANOS_IN_AN_ELECTION = 40_000_000L;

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

  /** Whose batches they are. Called on the strand. */
  interface Owner {

    /** Sends one copy of a batch; see {@link Transport#propose}. */
    CompletionStage<BatchReply> propose(Batch batch, int attempt);

    /** Some copy has been answered. */
    void onReply(InFlightBatch sent, BatchReply reply);

    /** No copy of it has reached the log, nor will. */
    void rejected(InFlightBatch sent);
  }

  /** A batch on its way, in one or more copies. */
  static final class InFlightBatch {
    final Batch batch;
    final List<PendingCommand> calls;
    final long firstSentNanos;
    private int attempts;
    private int outstanding;
    private boolean mayBeApplied;

    /** Whether deadlines may count from when it was handed over. */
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

  /**
   * Hands a batch over; nothing may be in flight.
   *
   * @return when, before the transport sees anything: deadlines count from there, however often the
   *     batch is handed over
   */
  long send(Batch batch, List<PendingCommand> calls) {
    InFlightBatch sent = new InFlightBatch(batch, calls, runtime.nowNanos());
    inFlight = sent;
    calls.forEach(PendingCommand::markSent);
    attempt(sent);
    return sent.firstSentNanos;
  }

  /** Forgets what is in flight, and returns it; whatever is answered to it is ignored. */
  @Nullable InFlightBatch abandon() {
    InFlightBatch sent = inFlight;
    inFlight = null;
    cancelNextAttempt();
    return sent;
  }

  /** No deadline counts from when the batch in flight was handed over. */
  void distrustClock() {
    if (inFlight != null) {
      inFlight.renews = false;
    }
  }

  /** How long the next batch should wait; zero unless something has failed since the last reply. */
  long pauseNanos() {
    return failures == 0 ? 0 : backoffNanos();
  }

  /** Asks for the longest pause before the next batch. */
  void slowDown() {
    failures = FAILURES_REFUSED;
  }

  /**
   * Another leader is known: what only waits to be tried again is, now.
   *
   * @return whether the next batch need not wait any more either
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
    try {
      owner
          .propose(sent.batch, attempt)
          .whenComplete((reply, error) -> runtime.run(() -> ended(sent, reply, error)));
    } catch (RuntimeException e) {
      ended(sent, null, e);
    }
  }

  private void overdue(InFlightBatch sent) {
    if (inFlight == sent) {
      if (sent.outstanding > 0) {
        failures++; // another one has been counted when it failed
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
      owner.onReply(sent, reply);
    } else {
      failed(sent, error);
    }
  }

  private void failed(InFlightBatch sent, @Nullable Throwable error) {
    LOG.debug("An attempt at batch {} failed", sent.batch.origin(), error);
    meters.attemptFailed(AttemptFailure.FAILED);
    sent.outstanding--;
    sent.mayBeApplied |= !isCertainlyNotApplied(error);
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
    long most =
        failures <= FAILURES_OF_AN_ELECTION ? BACKOFF_NANOS_IN_AN_ELECTION : BACKOFF_NANOS_MAX;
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
