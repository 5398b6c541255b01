package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.Checkpoint;
import io.leasehold.SavedCheckpoint;
import io.leasehold.UpgradePendingException;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.job.Alarm;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRecord.Attempt;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.job.JobRequests;
import io.leasehold.internal.job.JobRules;
import io.leasehold.internal.job.JobRules.Change;
import io.leasehold.internal.job.JobStart;
import io.leasehold.internal.job.JobStatus;
import io.leasehold.internal.job.PauseSwitch;
import io.leasehold.internal.job.SpareThreads;
import io.leasehold.internal.job.StoreCall;
import io.leasehold.internal.job.TickSlots;
import io.leasehold.internal.job.Timetable;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Follows the protocol of {@link JobRules} under one grant of a job's lease, until it is asked to
 * finish or abort, or has had a failure. It starts a {@link TaskRun} for each attempt.
 *
 * <p>Every event only calls {@link #reconcile}, on an {@link EventQueue}. So does the provider's
 * periodic check unless the loop {@linkplain #isAsleep sleeps}, which covers dropped events. At
 * most one save is pending, and nothing is decided until it is confirmed. A save that fails is
 * repeated unchanged, so an unknown outcome needs no read.
 */
final class JobLoop implements Work {

  /** A run counts against its provider's limit only for this long, so hung runs starve no job. */
  private static final Duration SLOT_TIME = Duration.ofMinutes(1);

  /** After this time, a holder passes an unknown record on, in case another instance knows it. */
  private static final Duration UNKNOWN_RECORD_TIME = Duration.ofMinutes(1);

  private final ScheduledJob owner;
  private final JobStart job;
  private final JobRules rules;
  private final Tenure tenure;
  private final JobRequests requests;
  private final Alarm alarm;
  private final Runnable wake = this::wake;
  private final EventQueue events = new EventQueue();
  private final Runnable onEnd;
  private volatile @Nullable String abortReason;
  private volatile @Nullable End end;

  /** Null once the record is adopted. */
  private @Nullable StoreCall<Optional<SavedCheckpoint>> reading;

  /** The stored record; null until it is adopted. */
  private @Nullable JobRecord record;

  private @Nullable Save saving;
  private TickSlots.@Nullable Slot slot;
  private @Nullable TickObserver running;
  private Timer.@Nullable Cancellable unknownRecordAlarm;
  private @Nullable Instant announced;
  private volatile boolean futureLogged;

  /** Ends the loop like a task that has failed, so that the lease is released. */
  private @Nullable UpgradePendingException failure;

  /** Whether to release the lease and queue again, once the record is saved. */
  private volatile boolean moving;

  /** Whether only the alarm or a request can give the loop anything to do. */
  private volatile boolean asleep;

  private record Save(Change change, StoreCall<Boolean> call) {}

  JobLoop(ScheduledJob owner, Tenure tenure, Runnable onEnd) {
    this.owner = owner;
    this.job = owner.start;
    this.onEnd = onEnd;
    this.rules = job.plan().rules();
    this.tenure = tenure;
    this.requests = new JobRequests(job, wake);
    this.alarm = new Alarm(job.timer(), wake);
    this.reading = new StoreCall<>(job, "read its record", () -> checkpoint().readAsync(), wake);
  }

  private Checkpoint checkpoint() {
    return tenure.lease.checkpoint(tenure.token);
  }

  /** Not on the candidacy's queue, which an asynchronous tick could block. */
  @Override
  public void start() {
    wakeOnTimer();
  }

  /** A running tick stays alive, and no other starts. */
  @Override
  public void finish() {
    wake();
  }

  @Override
  public void abort(String reason) {
    abortReason = reason;
    wake();
  }

  @Override
  public @Nullable End poll() {
    return end;
  }

  @Override
  public boolean isCancelled() {
    return abortReason != null;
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
    if (job.plan().timer() == null) {
      wakeOnTimer();
    } else {
      wake();
    }
  }

  private void wakeOnTimer() {
    var _ = job.timer().schedule(Duration.ZERO, wake);
  }

  /** Thread-safe. */
  boolean isAsleep(Instant now) {
    return asleep
        && !alarm.isDue(now)
        && job.status().record().filter(it -> it.isInFuture(now) == futureLogged).isPresent();
  }

  private boolean isEnding() {
    return isCancelled() || tenure.finishing || moving || failure != null;
  }

  private void reconcile() {
    asleep = false;
    if (end != null) {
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
    } catch (UpgradePendingException noCheckpoints) {
      failure = noCheckpoints;
      owner.sawNoCheckpoints();
    } finally {
      if (isEnding()) {
        stop();
      }
    }
  }

  private void pollRun() {
    TickObserver.Result result = running == null ? null : running.poll();
    if (result == null) {
      return;
    }
    Instant now = job.now();
    double jitter = job.jitter();
    setUnsaved(
        requireNonNull(record), it -> rules.end(it, result.outcome(), result.error(), now, jitter));
    running = null;
    freeSlot();
    moving = result.outcome() == Outcome.FAILED;
  }

  private void setUnsaved(JobRecord started, UnaryOperator<JobRecord> end) {
    Attempt attempt = requireNonNull(started.running());
    job.status().setUnsaved(new JobStatus.Unsaved(tenure.token, attempt, end));
  }

  private void advance() {
    if (!tenure.isHeld() || failure != null || (saving != null && !confirm(saving))) {
      return;
    }
    JobRecord stored = record;
    if (stored != null && stored.running() != null && running == null) {
      save(job.status().withUnsavedEnd(stored, tenure.token));
    } else if (running == null && isEnding()) {
      freeSlot();
    } else if (stored == null) {
      adopt();
    } else if (requests.poll()) {
      decide(stored, job.now());
    }
  }

  private void adopt() {
    Optional<SavedCheckpoint> saved = requireNonNull(reading).poll();
    if (saved == null || !requests.poll()) {
      return;
    }
    owner.found(saved);
    if (saved.isEmpty() && !owner.mayCreateRecord(wake)) {
      return;
    }
    JobRecord stored = saved.flatMap(it -> JobRecord.parse(it.text())).orElse(null);
    if (saved.isPresent() && stored == null) {
      rejectUnknown(saved.get());
      return;
    }
    Instant now = job.now();
    JobRecord found =
        stored == null
            ? rules.create(owner.owedAfter(now), requests.token())
            : job.status().withUnsavedEnd(stored, saved.orElseThrow().fencingToken());
    boolean restored = saved.filter(SavedCheckpoint::restored).isPresent();
    Change change = rules.adopt(found, restored, now, job.jitter());
    Optional<PauseSwitch> pause = requests.pause();
    if (pause.isPresent()) {
      change = change.then(rules.afterResume(change.record(), pause.get(), now));
    }
    if (change.record().equals(stored) && !restored) {
      recorded(change.record());
      wake();
    } else {
      save(change);
    }
  }

  private void rejectUnknown(SavedCheckpoint saved) {
    job.status().setTroubled();
    if (requests.pending(0).orElse(null) instanceof JobRequest.Remove) {
      save(rules.remove(requests.token(), job.now()));
    } else if (unknownRecordAlarm == null) {
      unknownRecordAlarm =
          job.timer()
              .schedule(
                  UNKNOWN_RECORD_TIME,
                  () ->
                      events.execute(() -> {
                        moving |= record == null;
                        reconcile();
                      }));
      job.plan().log().unknownRecord(saved.text());
    }
  }

  private void decide(JobRecord stored, Instant now) {
    Optional<PauseSwitch> pause = requests.pause().filter(it -> !it.isConfirmedBy(stored));
    if (pause.isPresent()) {
      save(rules.follow(stored, pause.get(), now));
      return;
    }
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
      job.plan().log().recordInFuture(stored.settled(), now);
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
      sleepUntil(rules.nextReview(stored, now), now);
      asleep = running == null && requests.isIdle();
    }
  }

  /** Wakes once before that time, to announce a tick to the spare threads. */
  private void sleepUntil(Instant review, Instant now) {
    if (running == null && owner.usesSpareThreads() && review.isBefore(Timetable.END)) {
      Instant early = review.minus(SpareThreads.LEAD);
      if (now.isBefore(early)) {
        alarm.set(early, now);
        return;
      }
      if (!review.equals(announced)) {
        announced = review;
        owner.host.spares.expect(review);
      }
    }
    alarm.set(review, job.now()); // A thread's start takes time.
  }

  private boolean takeSlot(Instant tick, Instant now) {
    if (slot == null) {
      // On the timer, or the ticks that end immediately would nest.
      slot = owner.host.slots.request(rules.startBy(tick, now), this::wakeOnTimer);
    }
    return slot.use(job.timer(), SLOT_TIME);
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
    String text = change.record().text();
    saving =
        new Save(
            change,
            new StoreCall<>(
                job,
                "save its record",
                () -> checkpoint().saveAsync(text).thenApply(_ -> true),
                this::resume));
    if (confirm(saving)) {
      wake();
    }
  }

  /** Returns whether the save is confirmed, and then runs the attempt that it has begun. */
  private boolean confirm(Save save) {
    if (save.call().poll() == null) {
      return false;
    }
    JobRecord next = save.change().record();
    boolean begins = next.running() != null && (record == null || record.running() == null);
    recorded(next);
    saving = null;
    save.change().reports().forEach(job.plan().log()::report);
    if (begins && mayRun(next)) {
      run(next);
    }
    return true;
  }

  private void recorded(JobRecord stored) {
    record = stored;
    reading = null;
    job.status().recorded(stored);
    if (stored.running() == null) {
      job.status().setUnsaved(null);
    }
    owner.sawRecord();
  }

  private boolean mayRun(JobRecord started) {
    return !isEnding()
        && (requireNonNull(started.running()).requested()
            || !rules.isTooLate(started.runningTick().orElseThrow(), job.now()))
        && tenure.isHeld();
  }

  private void run(JobRecord started) {
    running = new TickObserver(owner, tenure, started, this::resume);
    job.status().setUnsaved(null);
    running.start(tenure);
    pollRun();
  }

  private void stop() {
    if (running != null) {
      String reason = abortReason;
      if (reason != null) {
        running.run.abort(reason);
      }
    } else if (!awaitsSave()) {
      end();
    }
  }

  /** A stop waits for the response to a save, and for its retries until the grace ends. */
  private boolean awaitsSave() {
    if (!tenure.isHeld() || failure != null) {
      return false;
    }
    return saving == null
        ? record != null && record.running() != null
        : saving.call().awaitsResponse() || !isCancelled();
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
    job.status().grantEnded();
    end = new End(failure, moving);
    events.defer(onEnd);
  }
}
