package io.leasehold.singleton;

import static io.leasehold.singleton.StoredJob.invalid;
import static io.leasehold.singleton.StoredJob.isRecord;
import static io.leasehold.singleton.StoredJob.isRequest;
import static io.leasehold.singleton.StoredJob.noRecord;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.job.JobPosition;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.job.PauseSwitch;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lists and administers scheduled jobs, as {@code leasehold jobs} does. It works on the jobs'
 * records, so no instance needs to run. Thread-safe.
 *
 * <p>A run, skip or removal is a <em>request</em>, which the store keeps until the job's holder
 * acts on it. A completed stage means that the request is stored, and {@link JobInfo#request} shows
 * whether it is still pending. A request cancels no running tick, and a restore drops it. A remote
 * client needs the right to revoke, and a member writes each change to its audit log.
 *
 * <p>Stages fail without effect with:
 *
 * <ul>
 *   <li>{@link InvalidLeaseArgumentException} if there is no such job or tick;
 *   <li>{@link io.leasehold.UpgradePendingException} until all members support checkpoints;
 *   <li>another {@link LeaseUnavailableException} while the job has a pending request, or if the
 *       store rejects the request or cannot be reached.
 * </ul>
 *
 * <p>After a {@link io.leasehold.LeaseIndeterminateException}, list the job before you repeat the
 * request. A store without checkpoints causes an {@link UnsupportedOperationException}.
 */
public final class Jobs {

  private static final String REMOVAL = "an operator removes the job";

  /**
   * The result of {@link #remove}.
   *
   * @param done whether the record is gone. Otherwise the holder has been asked to replace it
   * @param dropped the pending request that the removal has replaced
   */
  public record Removal(boolean done, Optional<JobInfo.Request> dropped) {}

  /**
   * The result of a pause or resume by prefix. Each job is in one of the three, in the order of
   * {@link #list}.
   *
   * @param changed the jobs that this call has paused or resumed, and that have confirmed it
   * @param unchanged the jobs for which that was requested before, and is confirmed
   * @param failed for each other job, a message that says why it is rejected or unconfirmed
   */
  public record Changes(List<String> changed, List<String> unchanged, Map<String, String> failed) {
    /** Copies the collections. */
    public Changes {
      changed = List.copyOf(changed);
      unchanged = List.copyOf(unchanged);
      failed = Collections.unmodifiableMap(new LinkedHashMap<>(failed));
    }
  }

  private final LeaseProvider leases;
  private final InstantSource clock;

  private Jobs(LeaseProvider leases, InstantSource clock) {
    Arguments.checkNotNull("leases", leases);
    Arguments.checkNotNull("clock", clock);
    this.leases = leases;
    this.clock = clock;
  }

  /** Returns the jobs of a provider's whole store. */
  public static Jobs of(LeaseProvider leases) {
    return new Jobs(leases, InstantSource.system());
  }

  /** Like {@link #of(LeaseProvider)}, with the clock that decides which ticks are due. */
  public static Jobs of(LeaseProvider leases, InstantSource clock) {
    return new Jobs(leases, clock);
  }

  /**
   * Returns the jobs that have a record, in {@link LeaseInspector#NAME_ORDER}. It reads the
   * prefix's checkpoints and leases page by page, so the result is not an atomic snapshot.
   *
   * @param prefix literal, case-sensitive text; the empty string matches all names
   */
  public CompletionStage<List<JobInfo>> list(String prefix) {
    LeaseInspector store = leases.inspector();
    Map<String, SavedCheckpoint> records = new LinkedHashMap<>();
    Map<String, SavedCheckpoint> requests = new HashMap<>();
    Map<String, LeaseStatus> holders = new HashMap<>();
    return readPages(
            (after, size) -> store.listCheckpoints(prefix, after, size),
            LeaseInspector.CHECKPOINT_PAGE_SIZE_MAX,
            SavedCheckpoint::name,
            "",
            saved -> {
              if (isRecord(saved)) {
                records.put(saved.name(), saved);
              } else if (isRequest(saved)) {
                requests.put(saved.name(), saved);
              }
            })
        .thenCompose(_ ->
            readPages(
                (after, size) -> store.listPrefix(prefix, after, size),
                LeaseInspector.PAGE_SIZE_MAX,
                LeaseStatus::name,
                "",
                lease -> {
                  if (records.containsKey(lease.name())) {
                    holders.put(lease.name(), lease);
                  }
                }))
        .thenCompose(_ -> {
          Instant now = clock.instant();
          BiFunction<SavedCheckpoint, Optional<LeaseStatus>, JobInfo> describe =
              (saved, holder) ->
                  new JobInfo(
                      saved,
                      requests.get(JobRequest.leaseOf(saved.name())),
                      requests.get(PauseSwitch.leaseOf(saved.name())),
                      holder.orElse(null),
                      now);
          List<JobInfo> jobs = new ArrayList<>();
          CompletionStage<?> confirmed = completedStage(jobs);
          for (SavedCheckpoint saved : records.values()) {
            int index = jobs.size();
            jobs.add(describe.apply(saved, Optional.ofNullable(holders.get(saved.name()))));
            if (jobs.getLast().withoutEnd().isPresent()) {
              confirmed =
                  confirmed
                      .thenCompose(_ -> confirmCrash(saved, jobs.get(index), describe))
                      .thenAccept(job -> jobs.set(index, job));
            }
          }
          return confirmed.thenApply(_ -> List.copyOf(jobs));
        });
  }

  /**
   * An attempt without its holder has crashed only if the record is still the same. Otherwise it
   * has ended between the reads of the record and of the holder.
   */
  private CompletionStage<JobInfo> confirmCrash(
      SavedCheckpoint saved,
      JobInfo job,
      BiFunction<SavedCheckpoint, Optional<LeaseStatus>, JobInfo> describe) {
    LeaseInspector store = leases.inspector();
    return store
        .findCheckpoint(saved.name())
        .thenCompose(latest ->
            latest.filter(StoredJob::isRecord).filter(it -> !it.equals(saved)).isEmpty()
                ? completedStage(job)
                : store
                    .find(saved.name())
                    .thenApply(holder -> describe.apply(latest.get(), holder)));
  }

  private static <T> CompletionStage<Boolean> readPages(
      BiFunction<String, Integer, CompletionStage<List<T>>> read,
      int size,
      Function<T, String> name,
      String after,
      Consumer<T> action) {
    return read.apply(after, size)
        .thenCompose(page -> {
          page.forEach(action);
          return page.size() < size
              ? completedStage(true)
              : readPages(read, size, name, name.apply(page.getLast()), action);
        });
  }

  /**
   * Pauses a job. A running attempt finishes. Once the stage has succeeded, no other starts on any
   * instance until {@link #resume}, except for one attempt per later {@link #run(String) run}. A
   * run that was requested earlier waits for the resume. A paused job gives up no tick, and is not
   * failing. The pause survives restarts, and is part of a backup.
   *
   * @param by who pauses the job, for {@link JobInfo#pause}; shortened to one line of 128 bytes
   * @return completes with false if the pause was already stored. Fails with {@link
   *     io.leasehold.LeaseIndeterminateException} if the holder does not confirm within about 15 s.
   *     The pause then stays pending, and the call can be repeated
   */
  public CompletionStage<Boolean> pause(String job, String by) {
    return pauses(by).change(job);
  }

  /**
   * Ends a {@link #pause}, with the same results. By default the job then runs its latest tick, and
   * dismisses the others. With {@code atLeastOnce()} it catches up as after a downtime, and so
   * abandons ticks that are seven days old.
   */
  public CompletionStage<Boolean> resume(String job) {
    return resumes().change(job);
  }

  /**
   * Like {@link #pause}, for the jobs that {@link #list} returns now. Check {@link Changes#failed}.
   * If the stage fails, as in an outage, some jobs may be paused; repeat the call.
   */
  public CompletionStage<Changes> pauseAll(String prefix, String by) {
    JobPauses pauses = pauses(by);
    return names(prefix).thenCompose(pauses::changeAll);
  }

  /** Like {@link #pauseAll}, for {@link #resume}. */
  public CompletionStage<Changes> resumeAll(String prefix) {
    return names(prefix).thenCompose(resumes()::changeAll);
  }

  private JobPauses pauses(String by) {
    Arguments.check("by", LeaseLimits.faultInOwner(by));
    return new JobPauses(leases, clock, true, by);
  }

  private JobPauses resumes() {
    return new JobPauses(leases, clock, false, "");
  }

  private CompletionStage<List<String>> names(String prefix) {
    return list(prefix)
        .thenApply(jobs -> {
          if (jobs.isEmpty()) {
            throw new InvalidLeaseArgumentException(
                "prefix",
                Quoted.text(prefix) + " matches no job; list the jobs to check their names");
          }
          return jobs.stream().map(JobInfo::name).toList();
        });
  }

  /**
   * Requests one more run of the latest tick that has started or was missed. The run overlaps no
   * other, does not move the schedule, and is not retried if it fails. It takes turns with due
   * ticks, so it waits for at most one scheduled attempt. If the tick awaits a retry, that starts
   * immediately instead, and a retry that succeeds first fulfils the request.
   *
   * @return completes with the tick
   */
  public CompletionStage<Instant> run(String job) {
    return request(
        job,
        Jobs::runOf,
        record ->
            Optional.ofNullable(record.latest())
                .map(tick -> checkPast(tick, job, record))
                .orElseThrow(() -> invalid(job, "has had no tick yet; name the tick to run")));
  }

  /**
   * Like {@link #run(String)}, for an earlier tick. The holder {@linkplain JobInfo#refusedTick
   * refuses} a time that is neither a tick of its schedule nor one that {@link #list} showed at the
   * request.
   */
  public CompletionStage<Instant> run(String job, Instant tick) {
    Arguments.checkNotNull("tick", tick);
    Instant time = tick.truncatedTo(ChronoUnit.MILLIS);
    return request(job, Jobs::runOf, record -> checkPast(time, job, record));
  }

  private static JobRequest runOf(JobRecord record, Instant tick) {
    return new JobRequest.Run(tick, record.conditionToRun(tick));
  }

  private Instant checkPast(Instant tick, String job, JobRecord record) {
    Instant now = clock.instant();
    String fault;
    if (tick.isBefore(Instant.EPOCH)) {
      fault = "is before 1970; name a past tick";
    } else if (!tick.isAfter(record.settled()) && !(record.isInFuture(now) && tick.isAfter(now))) {
      return tick; // The holder's clock may be slightly ahead of this one.
    } else if (tick.isAfter(now)) {
      fault = "is in the future; name a past tick";
    } else {
      fault =
          "is after %s, where job %s stands; name an earlier tick, or resume or start the job, which then handles the ticks that are due"
              .formatted(record.settled(), Quoted.text(job));
    }
    throw new InvalidLeaseArgumentException("tick", tick + " " + fault);
  }

  /**
   * Requests that the job give up the tick that is being tried, or else the {@linkplain
   * JobInfo#failedTick failed tick}, so that the job is no longer failing. Without either, it gives
   * up the earliest due tick. The request has no effect if the tick succeeds first.
   *
   * @return completes with the tick
   */
  public CompletionStage<Instant> skip(String job) {
    return request(
        job,
        (_, tick) -> new JobRequest.Skip(tick),
        record ->
            record
                .skippableTick(clock.instant())
                .orElseThrow(() ->
                    invalid(job, "has nothing to skip: no tick is due, unfinished or failed")));
  }

  private CompletionStage<Instant> request(
      String job,
      BiFunction<JobRecord, Instant, JobRequest> request,
      Function<JobRecord, Instant> choose) {
    return StoredJob.exclusively(
        leases,
        job,
        state -> {
          JobRecord record = state.knownRecord();
          Instant tick = choose.apply(record);
          if (state.pending().isPresent()) {
            throw new LeaseUnavailableException(
                "job %s has a pending %s; try again once an instance of the job has acted on that%s"
                    .formatted(
                        Quoted.text(job),
                        state.pending().get(),
                        record.heldRun().isPresent() ? ", which may need a resume" : ""));
          }
          JobRequest next = request.apply(record, tick);
          Optional<Instant> held = record.heldRun().filter(it -> !it.equals(tick));
          if (next instanceof JobRequest.Run && held.isPresent()) {
            throw new LeaseUnavailableException(
                "job %s is paused with an earlier request to run the tick of %s; request that tick first, or resume the job"
                    .formatted(Quoted.text(job), held.get()));
          }
          return state.save(next).thenApply(_ -> tick);
        });
  }

  /**
   * Removes a job's record, even an unknown one, with the ticks that it owes and any request. If an
   * instance holds the job, this requests that it start again as a new job, which keeps a pause.
   * Otherwise the pause is removed too. The position stays. A record that is {@linkplain
   * JobInfo#inFuture in the future} is rejected, because it keeps ticks from repeating.
   */
  public CompletionStage<Removal> remove(String job) {
    return remove(job, false);
  }

  /**
   * Like {@link #remove}, also for a record in the future. The job then resumes from the present,
   * and the ticks that ran early run again at their times. Correct the clocks first.
   */
  public CompletionStage<Removal> forceRemove(String job) {
    return remove(job, true);
  }

  /**
   * Like {@link #remove}, or with {@code force} like {@link #forceRemove}, and also deletes the
   * job's {@linkplain SingletonContext#checkpoint position}, even if the record is already gone. It
   * fails without effect while an attempt uses the position.
   */
  public CompletionStage<Removal> removeWithPosition(String job, boolean force) {
    return StoredJob.exclusively(
        leases,
        job,
        state -> {
          rejectIfInFuture(state, force);
          state.request().ifPresent(state::rejectIfForeign);
          return deletePosition(job).thenCompose(deleted -> remove(state, force, deleted));
        });
  }

  private CompletionStage<Boolean> deletePosition(String job) {
    String name = JobPosition.leaseOf(job);
    return leases
        .inspector()
        .findCheckpoint(name)
        .thenCompose(saved ->
            saved.filter(it -> !isRecord(it)).isEmpty()
                ? completedStage(false)
                : deleteIfFree(name)
                    .thenApply(gone -> {
                      if (!gone) {
                        throw new LeaseUnavailableException(
                            "the position of job %s cannot be deleted now, as while an attempt uses it; pause the job, and try again once the attempt has ended"
                                .formatted(Quoted.text(job)));
                      }
                      return true;
                    }));
  }

  private CompletionStage<Removal> remove(String job, boolean force) {
    return StoredJob.exclusively(
        leases,
        job,
        state -> {
          rejectIfInFuture(state, force);
          return remove(state, force, false);
        });
  }

  private CompletionStage<Removal> remove(StoredJob state, boolean force, boolean hadPosition) {
    String job = state.name();
    boolean hasRequest = state.request().filter(StoredJob::isRequest).isPresent();
    boolean hasSwitch = state.pause().filter(StoredJob::isRequest).isPresent();
    if (state.saved().isEmpty() && !hasRequest && !hasSwitch && !hadPosition) {
      throw noRecord(job);
    }
    Optional<JobInfo.Request> dropped =
        state
            .saved()
            .flatMap(it ->
                new JobInfo(it, state.request().orElse(null), null, null, clock.instant())
                    .request())
            .filter(it -> it.action() != JobInfo.Request.Action.REMOVE);
    JobRequest remove = new JobRequest.Remove(force, state.hasPause());
    // An old request must not outlive the record that acknowledges it, so it is replaced
    // first. Otherwise the deletion is first, because a full store accepts no new checkpoint.
    CompletionStage<Boolean> done =
        hasRequest
            ? state
                .save(remove)
                .thenCompose(_ -> deleteIfFree(job))
                .thenCompose(
                    gone -> gone ? yields(true, state.slot().deleteAsync()) : completedStage(false))
            : deleteIfFree(job)
                .thenCompose(
                    gone -> gone ? completedStage(true) : yields(false, state.save(remove)));
    return done.thenCompose(gone ->
            gone && hasSwitch
                ? yields(
                    true, leases.inspector().deleteCheckpoint(PauseSwitch.leaseOf(job), REMOVAL))
                : completedStage(gone))
        .thenApply(it -> new Removal(it, dropped));
  }

  private void rejectIfInFuture(StoredJob state, boolean force) {
    Instant now = clock.instant();
    JobRecord record = state.record().orElse(null);
    if (!force && record != null && record.isInFuture(now)) {
      throw invalid(
          state.name(),
          "has run or reported its ticks until %s, which is %s ahead; correct the clocks and wait, so that no tick repeats. If that is too long, use --force (forceRemove in Java), after which the ticks that ran early run again"
              .formatted(
                  record.settled(),
                  DurationFormat.rounded(Duration.between(now, record.settled()))));
    }
  }

  private static CompletionStage<Boolean> yields(boolean result, CompletionStage<?> stage) {
    return stage.thenApply(_ -> result);
  }

  private CompletionStage<Boolean> deleteIfFree(String lease) {
    return leases
        .inspector()
        .deleteCheckpoint(lease, REMOVAL)
        .thenApply(_ -> true)
        .exceptionallyCompose(failure ->
            Futures.unwrap(failure) instanceof LeaseUnavailableException held
                    && !(held instanceof LeaseDeniedException)
                ? completedStage(false)
                : CompletableFuture.failedStage(failure));
  }
}
