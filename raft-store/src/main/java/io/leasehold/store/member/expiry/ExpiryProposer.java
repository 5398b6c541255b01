package io.leasehold.store.member.expiry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Expiry;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.ratis.LeaderClock;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Proposes expiries on the leader; the state machine checks them again when it applies them. Sleeps
 * until the next time in the {@link ExpiryIndex}, so it neither scans nor writes while all sessions
 * renew. Leases with waiters go first, so that a hand-over does not wait for a mass expiry.
 *
 * <p>Thread-safe. Changes arrive on the apply thread, and scans run on their own timer. At most one
 * batch is in flight.
 */
public final class ExpiryProposer {

  /** The retry delay after a failed or inconclusive attempt. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  /**
   * A batch of at least this size is followed by a pause as long as the batch took. A mass expiry
   * then uses about half of the apply thread, and followers keep up.
   */
  private static final int PACED_COMMANDS_MIN = ExpiryBatchSize.MIN / 2;

  private static final Duration PACING_MAX = Duration.ofMillis(100);

  /** The most lease time that stays unrecorded while a holder is silent. */
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(1);

  private static final QueuedLogger LOG = QueuedLogger.of(ExpiryProposer.class);

  private final LeaderClock clock;
  private final Table table;
  private final Function<Batch, CompletableFuture<BatchReply>> propose;
  private final Timer timer;
  private final AwaitedLeases awaited;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final ExpiryIndex index = new ExpiryIndex();

  @GuardedBy("lock")
  private final ExpiryBatchSize batchSize = new ExpiryBatchSize();

  /** Incremented on each leadership change, to invalidate older callbacks. */
  @GuardedBy("lock")
  private long epoch;

  @GuardedBy("lock")
  private boolean leading;

  @GuardedBy("lock")
  private boolean inFlight;

  /**
   * The pending scan. {@link #schedule} relies on it, so it must be cancelled whenever {@link
   * #look} would ignore it: in a new epoch, and while a batch is in flight.
   */
  @GuardedBy("lock")
  private Timer.@Nullable Cancellable wake;

  @GuardedBy("lock")
  private long wakeAtNanos;

  /** The lease time at which this node became the leader. */
  @GuardedBy("lock")
  private long termStartNanos;

  /** The lease time of the last applied entry. */
  @GuardedBy("lock")
  private long recordedNanos;

  /** The lease time of the last committed batch of expiries, or of the term's start. */
  @GuardedBy("lock")
  private long progressNanos;

  /**
   * @param propose submits a batch to the local server
   * @param timer runs the scans
   */
  public ExpiryProposer(
      LeaderClock clock,
      Table table,
      Function<Batch, CompletableFuture<BatchReply>> propose,
      Timer timer) {
    this.clock = clock;
    this.table = table;
    this.propose = propose;
    this.timer = timer;
    this.awaited = new AwaitedLeases(timer);
  }

  /** Provides consistent views of the table. */
  interface Table {

    /** Runs a query; throws {@link TableException} if the table is unavailable. */
    List<Command> look(Function<ExpiryView, List<Command>> question);
  }

  /** The table has been opened or replaced by a snapshot. */
  public void tableOpened(AwaitedLeases.Pages leases) {
    awaited.rebuild(leases);
  }

  /**
   * Starts proposing. Called on the apply thread, between two entries. Ratis may call it after the
   * same term's {@link #follow}, and so twice in a row.
   */
  public void lead(ExpiryView view) {
    synchronized (lock) {
      cancelWake();
      index.clear();
      for (Session session : view.sessions()) {
        index.put(session);
        view.claimsUpTo(session.id(), Long.MAX_VALUE, 1).forEach(index::put);
      }
      view.revoked().forEach(revoked -> index.putRevoked(revoked.claim(), revoked.expiryNanos()));
      epoch++;
      leading = true;
      batchSize.reset();
      termStartNanos = view.state().leaseTimeNanos();
      recordedNanos = termStartNanos;
      progressNanos = termStartNanos;
      inFlight = false;
      schedule();
    }
  }

  /** Stops proposing after a loss of leadership. */
  public void follow() {
    synchronized (lock) {
      epoch++;
      leading = false;
      inFlight = false;
      index.clear();
      cancelWake();
    }
  }

  /** An entry has been applied. Called on the apply thread. */
  public void applied(List<Change> changes) {
    awaited.applied(changes);
    synchronized (lock) {
      if (leading) {
        index.apply(changes);
        for (Change change : changes) {
          if (change instanceof Change.PutState put) {
            recordedNanos = put.state().leaseTimeNanos();
          }
        }
        schedule();
      }
    }
  }

  /**
   * Advances the leader's clock, and records lease time with an empty entry if a holder is silent
   * and the log is idle. The next leader resumes from the last entry, so unrecorded time would
   * extend a dead holder's leases. Called several times a second.
   */
  public void tick() {
    OptionalLong now;
    long ofEpoch;
    synchronized (lock) {
      now = clock.tick();
      if (!leading
          || inFlight
          || now.isEmpty()
          || now.getAsLong() - recordedNanos < CHECKPOINT_INTERVAL.toNanos()
          || !index.hasSilentHolder(termStartNanos, now.getAsLong())) {
        return;
      }
      cancelWake();
      inFlight = true;
      ofEpoch = epoch;
    }
    send(List.of(), now.getAsLong(), ofEpoch);
  }

  /**
   * Returns the lease time since which an expiry has been due without any being applied; empty if
   * none is due. Needs neither the table nor the scans' timer.
   */
  OptionalLong overdueSinceNanos(long nowNanos) {
    synchronized (lock) {
      OptionalLong next = index.nextDueNanos();
      return next.isPresent() && next.getAsLong() <= nowNanos
          ? OptionalLong.of(Math.max(next.getAsLong(), progressNanos))
          : OptionalLong.empty();
    }
  }

  /** Schedules a scan no later than the next possible expiry. */
  @GuardedBy("lock")
  private void schedule() {
    OptionalLong next = index.nextDueNanos();
    if (inFlight || next.isEmpty() || (wake != null && wakeAtNanos <= next.getAsLong())) {
      return;
    }
    OptionalLong now = clock.tick();
    if (now.isPresent()) {
      wakeAt(next.getAsLong(), Duration.ofNanos(Math.max(0, next.getAsLong() - now.getAsLong())));
    } else {
      wakeAt(next.getAsLong(), PAUSE);
    }
  }

  @GuardedBy("lock")
  private void wakeAt(long leaseTimeNanos, Duration delay) {
    cancelWake();
    long current = epoch;
    wakeAtNanos = leaseTimeNanos;
    wake = timer.schedule(delay, () -> look(current));
  }

  @GuardedBy("lock")
  private void cancelWake() {
    if (wake != null) {
      wake.cancel();
      wake = null;
    }
  }

  private void look(long ofEpoch) {
    List<ExpiryIndex.Suspect> suspects;
    long now;
    int limit;
    synchronized (lock) {
      if (epoch != ofEpoch || !leading || inFlight) {
        return;
      }
      wake = null;
      OptionalLong reading = clock.tick();
      if (reading.isEmpty()) {
        schedule();
        return;
      }
      now = reading.getAsLong();
      suspects = index.dueBy(now);
      limit = batchSize.get();
    }
    List<Command> due;
    try {
      due = table.look(view -> due(view, suspects, now, limit));
    } catch (TableException e) {
      // ExpiryTable stops the member unless the cause is temporary or reported elsewhere.
      LOG.debug("Skipping an expiry scan: the table is unavailable", e);
      retryScan(ofEpoch);
      return;
    }
    proposeDue(due, now, ofEpoch);
  }

  private void retryScan(long ofEpoch) {
    synchronized (lock) {
      if (epoch == ofEpoch && !inFlight) {
        wakeAt(Long.MIN_VALUE, PAUSE);
      }
    }
  }

  private List<Command> due(
      ExpiryView view, List<ExpiryIndex.Suspect> suspects, long now, int limit) {
    observe(suspects, view);
    if (!isAnythingDueBy(now)) {
      return List.of();
    }
    ExpiryView restricted;
    Set<Command> due = new LinkedHashSet<>();
    synchronized (lock) {
      restricted = index.restrict(view, suspects);
      // Reserve a quarter of the batch, so that leases with waiters cannot starve other expiries.
      due.addAll(awaited.due(view.state(), id -> sessionDueBy(id, now), now, limit - limit / 4));
    }
    due.addAll(Expiry.due(restricted, now, limit - due.size()));
    return List.copyOf(due);
  }

  private Optional<Session> sessionDueBy(SessionId id, long leaseTimeNanos) {
    synchronized (lock) {
      return index.sessionDueBy(id, leaseTimeNanos);
    }
  }

  private void observe(List<ExpiryIndex.Suspect> suspects, ExpiryView view) {
    for (ExpiryIndex.Suspect suspect : suspects) {
      List<Claim> first = view.claimsUpTo(suspect.session(), Long.MAX_VALUE, 1);
      synchronized (lock) {
        index.observe(
            suspect,
            first.isEmpty() ? OptionalLong.empty() : OptionalLong.of(first.getFirst().ttlNanos()));
      }
    }
  }

  private boolean isAnythingDueBy(long leaseTimeNanos) {
    synchronized (lock) {
      OptionalLong next = index.nextDueNanos();
      return next.isPresent() && next.getAsLong() <= leaseTimeNanos;
    }
  }

  private void proposeDue(List<Command> due, long now, long ofEpoch) {
    synchronized (lock) {
      if (epoch != ofEpoch || !leading || inFlight) { // A tick may have proposed during the scan.
        return;
      }
      if (due.isEmpty()) {
        scheduleSoon();
        return;
      }
      cancelWake(); // An entry that was applied during the scan may have scheduled another.
      inFlight = true;
    }
    send(due, now, ofEpoch);
  }

  private void send(List<Command> due, long startNanos, long ofEpoch) {
    // A proposal that throws must end the flight too.
    var _ =
        CompletableFuture.completedFuture(Batch.ofStore(due))
            .thenCompose(propose)
            .whenComplete((_, failure) -> proposed(failure, due.size(), startNanos, ofEpoch));
  }

  private void proposed(@Nullable Throwable failure, int commands, long startNanos, long ofEpoch) {
    synchronized (lock) {
      if (epoch != ofEpoch || !leading) {
        return;
      }
      inFlight = false;
      if (failure == null && commands > 0) {
        progressNanos = recordedNanos;
      }
      if (failure != null) {
        LOG.debug("an expiry was not committed and is proposed again", failure);
        wakeAt(Long.MIN_VALUE, PAUSE);
      } else if (commands >= PACED_COMMANDS_MIN) {
        long tookNanos = clock.tick().orElse(startNanos) - startNanos;
        batchSize.completed(tookNanos);
        wakeAt(Long.MIN_VALUE, Duration.ofNanos(Math.min(tookNanos, PACING_MAX.toNanos())));
      } else {
        batchSize.reset();
        scheduleSoon();
      }
    }
  }

  /** Like {@link #schedule}, but waits at least 1 ms because a scan has just finished. */
  @GuardedBy("lock")
  private void scheduleSoon() {
    OptionalLong next = index.nextDueNanos();
    OptionalLong now = clock.tick();
    if (next.isPresent() && now.isPresent()) {
      long delay = next.getAsLong() - now.getAsLong();
      wakeAt(next.getAsLong(), Duration.ofNanos(Math.max(1_000_000, delay)));
    } else {
      schedule();
    }
  }
}
