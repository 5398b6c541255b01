package io.leasehold.singleton;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.leasehold.Checkpoint;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.provider.ReleaseAfterWork;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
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
 * <p>A change is a <em>request</em>, which the store keeps until the job's holder acts on it. A
 * completed stage means that the request is stored, and {@link JobInfo#request} shows whether it is
 * still pending. A request cancels no running tick, and a restore drops it. A remote client needs
 * the right to revoke, and a member writes each change to its audit log.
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

  private static final Duration REQUEST_TTL = Duration.ofSeconds(10);

  /** Outlasts the lease of an operator or holder that has died while it handled a request. */
  private static final Duration REQUEST_WAIT = Duration.ofMinutes(1);

  /**
   * The result of {@link #remove}.
   *
   * @param done whether the record is gone. Otherwise the holder has been asked to replace it
   * @param dropped the pending request that the removal has replaced
   */
  public record Removal(boolean done, Optional<JobInfo.Request> dropped) {}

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
        .thenApply(_ -> {
          Instant now = clock.instant();
          return records.values().stream()
              .map(it ->
                  new JobInfo(
                      it, requests.get(JobRequest.leaseOf(it.name())), holders.get(it.name()), now))
              .toList();
        });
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
          "is after %s, where job %s stands; name an earlier tick, or start the job, which then handles the ticks that are due"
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
    return exclusively(
        job,
        state -> {
          JobRecord record =
              JobRecord.parse(state.saved().orElseThrow(() -> noRecord(job)).text())
                  .orElseThrow(() ->
                      invalid(
                          job,
                          "has a record that this release cannot read; use the release that runs the job, or remove the record"));
          Instant tick = choose.apply(record);
          if (state.pending().isPresent()) {
            throw new LeaseUnavailableException(
                "job %s has a pending %s; try again once an instance of the job has acted on that"
                    .formatted(Quoted.text(job), state.pending().get()));
          }
          return state.save(request.apply(record, tick)).thenApply(_ -> tick);
        });
  }

  /**
   * Removes a job's record, even an unknown one, with the ticks that it owes and any request. If an
   * instance holds the job, this requests that it start again as a new job. A record that is
   * {@linkplain JobInfo#inFuture in the future} is rejected, because it keeps ticks from repeating.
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

  private CompletionStage<Removal> remove(String job, boolean force) {
    return exclusively(
        job,
        state -> {
          boolean hasRequest = state.request().filter(Jobs::isRequest).isPresent();
          if (state.saved().isEmpty() && !hasRequest) {
            throw noRecord(job);
          }
          if (!force) {
            state.record().ifPresent(it -> rejectIfInFuture(job, it));
          }
          Optional<JobInfo.Request> dropped =
              state
                  .saved()
                  .flatMap(it ->
                      new JobInfo(it, state.request().orElse(null), null, clock.instant())
                          .request())
                  .filter(it -> it.action() != JobInfo.Request.Action.REMOVE);
          JobRequest remove = new JobRequest.Remove(force);
          // An old request must not outlive the record that acknowledges it, so it is replaced
          // first. Otherwise the deletion is first, because a full store accepts no new checkpoint.
          CompletionStage<Boolean> done =
              hasRequest
                  ? state
                      .save(remove)
                      .thenCompose(_ -> deleteIfFree(job))
                      .thenCompose(gone ->
                          gone ? yields(true, state.slot().deleteAsync()) : completedStage(false))
                  : deleteIfFree(job)
                      .thenCompose(
                          gone -> gone ? completedStage(true) : yields(false, state.save(remove)));
          return done.thenApply(it -> new Removal(it, dropped));
        });
  }

  private void rejectIfInFuture(String job, JobRecord record) {
    Instant now = clock.instant();
    if (record.isInFuture(now)) {
      throw invalid(
          job,
          "has run or reported its ticks until %s, which is %s ahead; correct the clocks and wait, so that no tick repeats. If that is too long, use --force (forceRemove in Java), after which the ticks that ran early run again"
              .formatted(
                  record.settled(),
                  DurationFormat.rounded(Duration.between(now, record.settled()))));
    }
  }

  private static CompletionStage<Boolean> yields(boolean result, CompletionStage<Void> stage) {
    return stage.thenApply(_ -> result);
  }

  private CompletionStage<Boolean> deleteIfFree(String job) {
    return leases
        .inspector()
        .deleteCheckpoint(job, "an operator removes the job")
        .thenApply(_ -> true)
        .exceptionallyCompose(failure ->
            Futures.unwrap(failure) instanceof LeaseUnavailableException held
                    && !(held instanceof LeaseDeniedException)
                ? completedStage(false)
                : CompletableFuture.failedStage(failure));
  }

  /** A job's record and request, read while this process holds the lease of its requests. */
  private record State(
      String job,
      Optional<SavedCheckpoint> saved,
      Optional<SavedCheckpoint> request,
      Checkpoint slot) {

    State {
      if (saved.isPresent() && !isRecord(saved.get())) {
        throw invalid(
            job,
            "has a checkpoint that is not a job's record; check the name, or delete the checkpoint with LeaseInspector.deleteCheckpoint");
      }
    }

    Optional<JobRecord> record() {
      return saved.flatMap(it -> JobRecord.parse(it.text()));
    }

    Optional<JobInfo.Request> pending() {
      return request.flatMap(it -> JobInfo.pending(it, record()));
    }

    CompletionStage<Void> save(JobRequest next) {
      if (request.isPresent() && !isRequest(request.get())) {
        throw invalid(
            job,
            "cannot take requests, because other work uses the checkpoint of %s; rename one of them"
                .formatted(Quoted.text(request.get().name())));
      }
      return slot.saveAsync(next.text());
    }
  }

  /** Each call has its own owner, so that two calls on one provider exclude each other too. */
  private <T> CompletionStage<T> exclusively(
      String job, Function<State, CompletionStage<T>> change) {
    Arguments.check("job", LeaseLimits.faultInName(job));
    String name = JobRequest.leaseOf(job);
    String owner = "operator-" + Long.toHexString(RandomIds.SHARED.nextLong());
    Lease lease = leases.lease(LeaseSettings.of(name, owner, REQUEST_TTL));
    return lease
        .acquire(REQUEST_WAIT)
        .thenCompose(_ -> {
          CompletionStage<T> result =
              completedStage(lease).thenCompose(_ -> read(job, lease)).thenCompose(change);
          return result
              .handle((_, _) -> ReleaseAfterWork.start(lease))
              .thenCompose(ReleaseAfterWork::ended)
              .thenCompose(_ -> result);
        });
  }

  private CompletionStage<State> read(String job, Lease lease) {
    long token =
        lease
            .fencingToken()
            .orElseThrow(() ->
                new LeaseUnavailableException(
                    "lease %s, which guards the job's requests, has another holder; try again, or revoke it"
                        .formatted(Quoted.text(lease.settings().name()))));
    Checkpoint slot = lease.checkpoint(token);
    return slot.readAsync()
        .thenCombine(
            leases.inspector().findCheckpoint(job),
            (request, saved) -> new State(job, saved, request, slot));
  }

  private static boolean isRecord(SavedCheckpoint saved) {
    return saved.text().startsWith(JobRecord.TAG);
  }

  private static boolean isRequest(SavedCheckpoint saved) {
    return saved.text().startsWith(JobRequest.TAG);
  }

  private static InvalidLeaseArgumentException noRecord(String job) {
    return invalid(job, "has no record; list the jobs to check its name, or start it");
  }

  private static InvalidLeaseArgumentException invalid(String job, String fault) {
    return new InvalidLeaseArgumentException("job", Quoted.text(job) + " " + fault);
  }
}
