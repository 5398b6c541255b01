package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRecord.Attempt;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.job.JobRules;
import io.leasehold.internal.job.JobRules.Change;
import io.leasehold.internal.job.Timetable;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Follows the protocol of {@link JobRules} under one grant of a job's lease, until that grant is
 * asked to finish, is cancelled, or has had a failure.
 *
 * <p>Every event only calls {@link #reconcile}, on an {@link EventQueue}. So does the provider's
 * periodic check unless the loop {@linkplain #isAsleep sleeps}, which covers dropped events. At
 * most one save is pending, and nothing is decided until it is confirmed. A save that fails is
 * repeated unchanged, so an unknown outcome needs no read.
 */
final class JobLoop {

  /** A run counts against its provider's limit only for this long, so hung runs starve no job. */
  private static final Duration SLOT_TIME = Duration.ofMinutes(1);

  /** After this time, a holder passes an unknown record on, in case another instance knows it. */
  private static final Duration UNKNOWN_RECORD_TIME = Duration.ofMinutes(1);

  private static final Duration UPGRADE_PROBE_INTERVAL = Duration.ofSeconds(10);

  private final ScheduledJob job;
  private final JobRules rules;
  private final TaskRun grant;
  private final RecordStore store;
  private final JobRequests requests;
  private final Alarm alarm;
  private final Runnable wake = this::wake;
  private final EventQueue events = new EventQueue();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Null once the record is adopted. */
  private @Nullable StoreCall<RecordStore.Found> reading;

  /** The stored record; null until it is adopted. */
  private @Nullable JobRecord record;

  private @Nullable Save saving;
  private TickSlots.@Nullable Slot slot;
  private @Nullable TickRun running;
  private @Nullable CompletableFuture<Boolean> upgradeProbe;
  private Instant probeAt = Instant.MIN;
  private Timer.@Nullable Cancellable unknownRecordAlarm;
  private volatile boolean futureLogged;

  /** Whether to release the lease and queue again, once the record is saved. */
  private volatile boolean moving;

  /** Whether only the alarm or a request can give the loop anything to do. */
  private volatile boolean asleep;

  private record Save(Change change, StoreCall<Boolean> call) {}

  JobLoop(ScheduledJob job, TaskRun grant) {
    this.job = job;
    this.rules = job.plan.rules();
    this.grant = grant;
    this.store = new RecordStore(job, grant.checkpoint());
    this.requests = new JobRequests(job, wake);
    this.alarm = new Alarm(job.timer, wake);
    this.reading = new StoreCall<>(job, "read its record", store::read, wake);
  }

  /** Returns a stage that completes once the grant is ending and no tick is running. */
  CompletionStage<Void> start() {
    grant.onCancel(wake);
    grant.onFinishRequest(wake);
    // Not on this thread: if this method throws, the lease is released, so no tick may be running.
    wakeOnTimer();
    return ended;
  }

  /** Thread-safe. */
  void wake() {
    asleep = false;
    events.execute(this::reconcile);
  }

  /**
   * Continues after a save or a tick, on the shared timer. On the callback threads, the starts of
   * many ticks would block and multiply them, and a tick's new thread is slow to run code as deep
   * as a save. An application's own timer may be virtual, and a close must not wait for it.
   */
  private void resume() {
    if (job.plan.timer() == null) {
      wakeOnTimer();
    } else {
      wake();
    }
  }

  private void wakeOnTimer() {
    var _ = job.timer.schedule(Duration.ZERO, wake);
  }

  /** Thread-safe. */
  boolean isAsleep(Instant now) {
    return asleep
        && !alarm.isDue(now)
        && job.status.record().filter(it -> it.isInFuture(now) == futureLogged).isPresent();
  }

  private boolean isEnding() {
    return grant.isCancelled() || grant.isFinishing() || moving;
  }

  private void reconcile() {
    asleep = false;
    if (ended.isDone()) {
      return;
    }
    pollRun();
    try {
      advance();
    } catch (Timetable.FailedException logged) {
      if (running == null && saving == null) {
        freeSlot();
      }
      Instant now = job.now();
      alarm.set(now.plusSeconds(1), now);
    } finally {
      if (isEnding()) {
        stop();
      }
    }
  }

  private void pollRun() {
    TickRun run = running;
    if (run == null || !run.poll()) {
      return;
    }
    Instant now = job.now();
    double jitter = job.jitter();
    TickRun.End end = run.finish(grant);
    setUnsaved(
        requireNonNull(record), it -> rules.end(it, end.outcome(), end.error(), now, jitter));
    running = null;
    freeSlot();
    // On claims, a move would lose the delay with the record.
    moving = end.outcome() == Outcome.FAILED && !store.isOnClaims();
  }

  private void setUnsaved(JobRecord started, UnaryOperator<JobRecord> end) {
    Attempt attempt = requireNonNull(started.running());
    job.status.setUnsaved(new JobStatus.Unsaved(grant.fencingToken(), attempt, end));
  }

  private void advance() {
    if (!grant.isHeld() || (saving != null && !confirm(saving))) {
      return;
    }
    JobRecord stored = record;
    if (stored != null && stored.running() != null && running == null) {
      save(job.status.withUnsavedEnd(stored, grant.fencingToken()));
    } else if (running == null && isEnding()) {
      freeSlot();
    } else if (stored == null) {
      adopt();
    } else if (store.isOnClaims() && hasUpgraded()) {
      store.leaveClaims();
      save(stored);
    } else if (store.isOnClaims() || requests.poll()) {
      decide(stored, job.now());
    }
  }

  private void adopt() {
    RecordStore.Found found = requireNonNull(reading).poll();
    if (found == null || !(store.isOnClaims() || requests.poll())) {
      return;
    }
    Optional<SavedCheckpoint> saved = found.saved();
    JobRecord stored = saved.flatMap(it -> JobRecord.parse(it.text())).orElse(null);
    if (saved.isPresent() && stored == null) {
      rejectUnknown(saved.get());
      return;
    }
    Change change = store.adopt(found, stored, requests.token(), job.now());
    if (change.record().equals(stored) && !saved.orElseThrow().restored()) {
      recorded(change.record());
      wake();
    } else {
      save(change);
    }
  }

  private void rejectUnknown(SavedCheckpoint saved) {
    job.status.setTroubled();
    if (requests.pending(0).orElse(null) instanceof JobRequest.Remove) {
      save(rules.remove(requests.token(), job.now()));
    } else if (unknownRecordAlarm == null) {
      unknownRecordAlarm =
          job.timer.schedule(
              UNKNOWN_RECORD_TIME,
              () ->
                  events.execute(() -> {
                    moving |= record == null;
                    reconcile();
                  }));
      job.plan.log().unknownRecord(saved.text());
    }
  }

  private boolean hasUpgraded() {
    if (upgradeProbe != null && upgradeProbe.isDone()) {
      boolean upgraded = upgradeProbe.join();
      upgradeProbe = null;
      return upgraded;
    }
    Instant now = job.now();
    if (upgradeProbe == null && !now.isBefore(probeAt)) {
      probeAt = now.plus(UPGRADE_PROBE_INTERVAL);
      upgradeProbe = store.probeUpgrade();
      var _ = upgradeProbe.thenRun(wake);
    }
    return false;
  }

  private void decide(JobRecord stored, Instant now) {
    requests.deleteIfUsed(stored.acknowledged(), now);
    Optional<JobRequest> request = requests.pending(stored.acknowledged());
    if (request.isPresent()) {
      Change obeyed = rules.obey(stored, request.get(), requests.token(), now);
      if (!obeyed.record().equals(stored)) {
        save(obeyed);
        return;
      }
    }
    if (stored.isInFuture(now) && !futureLogged) {
      job.plan.log().recordInFuture(stored.settled(), now);
    }
    futureLogged = stored.isInFuture(now);
    Change reviewed = rules.review(stored, now);
    Instant due = rules.dueTick(reviewed.record(), now);
    if (due == null && running == null) {
      freeSlot();
    }
    if (due != null && takeSlot(due, now)) {
      Change started = new Change(rules.start(reviewed.record(), now), reviewed.reports());
      if (request.isPresent()) {
        started = started.then(rules.obey(started.record(), request.get(), requests.token(), now));
      }
      setUnsaved(started.record(), it -> rules.takeBack(it, now));
      save(started);
    } else if (!reviewed.record().equals(stored)) {
      save(reviewed);
    } else if (due == null) {
      alarm.set(rules.nextReview(stored, now), now);
      asleep = running == null && !store.isOnClaims() && requests.isIdle();
    }
  }

  private boolean takeSlot(Instant tick, Instant now) {
    if (slot == null) {
      // On the timer, or the ticks that end immediately would nest.
      slot = job.host.slots.request(rules.startBy(tick, now), this::wakeOnTimer);
    }
    return slot.use(job.timer, SLOT_TIME);
  }

  private void freeSlot() {
    if (slot != null) {
      slot.close();
      slot = null;
    }
  }

  private void save(JobRecord next) {
    save(new Change(next, List.of()));
  }

  private void save(Change change) {
    JobRecord before = record;
    saving =
        new Save(
            change,
            new StoreCall<>(
                job, "save its record", () -> store.save(before, change.record()), this::resume));
    if (confirm(saving)) {
      wake();
    }
  }

  /** Returns whether the save is confirmed, and then runs the attempt that it has begun. */
  private boolean confirm(Save save) {
    Boolean saved = save.call().poll();
    if (saved == null) {
      return false;
    }
    JobRecord next = save.change().record();
    if (!saved) {
      next = rules.adopt(next, false, next.runningTick().stream().toList(), job.now(), 0).record();
    }
    boolean begins = next.running() != null && (record == null || record.running() == null);
    recorded(next);
    saving = null;
    save.change().reports().forEach(job.plan.log()::report);
    if (begins && mayRun(next)) {
      run(next.runningTick().orElseThrow());
    }
    return true;
  }

  private void recorded(JobRecord stored) {
    record = stored;
    reading = null;
    job.status.recorded(stored);
    if (stored.running() == null) {
      job.status.setUnsaved(null);
    }
    if (!store.isOnClaims()) {
      job.origin = JobOrigin.RECORD;
    }
  }

  private boolean mayRun(JobRecord started) {
    return !isEnding()
        && (requireNonNull(started.running()).requested()
            || !rules.isTooLate(started.runningTick().orElseThrow(), job.now()))
        && grant.checkAlive();
  }

  private void run(Instant tick) {
    running = new TickRun(job, grant.newTick(tick), this::resume);
    job.status.setUnsaved(null);
    running.start(job.task);
    pollRun();
  }

  private void stop() {
    if (running != null) {
      if (grant.isCancelled()) {
        running.cancel(grant.cancelReason());
      }
    } else if (!awaitsSave()) {
      end();
    }
  }

  /** A stop waits for the response to a save, and for its retries until the grace ends. */
  private boolean awaitsSave() {
    if (!grant.isHeld()) {
      return false;
    }
    return saving == null
        ? record != null && record.running() != null
        : saving.call().awaitsResponse() || !grant.isCancelled();
  }

  private void end() {
    freeSlot();
    alarm.cancel();
    requests.close();
    if (reading != null) {
      reading.cancel();
    }
    if (saving != null) {
      saving.call().cancel();
    }
    if (unknownRecordAlarm != null) {
      unknownRecordAlarm.cancel();
    }
    job.status.grantEnded();

    if (moving) {
      grant.skipRetryInterval();
    }
    events.defer(() -> ended.complete(null));
    if (store.isOnClaims()
        && record != null
        && record.open() != null
        && !record.next().isAfter(job.now())) {
      job.plan.log().leftWithoutRecord(record.open().tick());
    }
  }
}
