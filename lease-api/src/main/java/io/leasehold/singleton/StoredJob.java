package io.leasehold.singleton;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.leasehold.Checkpoint;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.job.PauseSwitch;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.provider.ReleaseAfterWork;
import io.leasehold.internal.text.Quoted;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A job's record, request and pause switch, read while an operator holds the lease of its requests.
 */
record StoredJob(
    String name,
    Optional<SavedCheckpoint> saved,
    Optional<SavedCheckpoint> request,
    Optional<SavedCheckpoint> pause,
    Checkpoint slot) {

  private static final Duration TTL = Duration.ofSeconds(10);

  /** Outlasts the lease of an operator or holder that has died while it handled a request. */
  static final Duration WAIT = Duration.ofMinutes(1);

  StoredJob {
    if (saved.isPresent() && !isRecord(saved.get())) {
      throw invalid(
          name,
          "has a checkpoint that is not a job's record; check the name, or delete the checkpoint with LeaseInspector.deleteCheckpoint");
    }
  }

  static <T> CompletionStage<T> exclusively(
      LeaseProvider leases, String job, Function<StoredJob, CompletionStage<T>> change) {
    Arguments.check("job", LeaseLimits.faultInName(job));
    Lease lease = leases.lease(operatorSettings(JobRequest.leaseOf(job)));
    return lease
        .acquire(WAIT)
        .thenCompose(_ -> {
          CompletionStage<T> result =
              completedStage(lease)
                  .thenCompose(_ -> read(leases.inspector(), job, lease))
                  .thenCompose(change);
          return result
              .handle((_, _) -> ReleaseAfterWork.start(lease))
              .thenCompose(ReleaseAfterWork::ended)
              .thenCompose(_ -> result);
        });
  }

  /** Each call has its own owner, so that two calls on one provider exclude each other too. */
  static LeaseSettings operatorSettings(String lease) {
    String owner = "operator-" + Long.toHexString(RandomIds.SHARED.nextLong());
    return LeaseSettings.of(lease, owner, TTL);
  }

  private static CompletionStage<StoredJob> read(LeaseInspector store, String job, Lease lease) {
    Checkpoint slot = lease.checkpoint(lease.fencingToken().orElseThrow(() -> busy(lease)));
    CompletionStage<Optional<SavedCheckpoint>> request = slot.readAsync();
    CompletionStage<Optional<SavedCheckpoint>> pause =
        store.findCheckpoint(PauseSwitch.leaseOf(job));
    return store
        .findCheckpoint(job)
        .thenCompose(saved ->
            request.thenCombine(
                pause, (asked, wanted) -> new StoredJob(job, saved, asked, wanted, slot)));
  }

  static LeaseUnavailableException busy(Lease lease) {
    return new LeaseUnavailableException(
        "lease %s, which guards the job's requests, has another holder; try again, or revoke it"
            .formatted(Quoted.text(lease.settings().name())));
  }

  Optional<JobRecord> record() {
    return saved.flatMap(it -> JobRecord.parse(it.text()));
  }

  JobRecord knownRecord() {
    return JobRecord.parse(saved.orElseThrow(() -> noRecord(name)).text())
        .orElseThrow(() ->
            invalid(
                name,
                "has a record that this release cannot read; use the release that runs the job, or remove the record"));
  }

  Optional<JobInfo.Request> pending() {
    return request.flatMap(it -> JobInfo.pending(it, record()));
  }

  Optional<PauseSwitch> pauseSwitch() {
    return pause.flatMap(PauseSwitch::parse);
  }

  /** Returns whether the job is paused, or about to be. */
  boolean hasPause() {
    return pauseSwitch().filter(PauseSwitch::paused).isPresent()
        || record().map(JobRecord::pause).isPresent();
  }

  /** Returns a stored request to remove the record, even a used one. */
  Optional<JobRequest.Remove> removal() {
    return request
        .flatMap(it -> JobRequest.pending(it, 0))
        .filter(JobRequest.Remove.class::isInstance)
        .map(JobRequest.Remove.class::cast);
  }

  /** Release 16 obeys even a used request to remove a paused record, and then runs the job. */
  CompletionStage<?> hideRemoval() {
    JobRequest.Remove removal = removal().orElse(null);
    if (removal == null || removal.paused() || !hasPause()) {
      return completedStage(true);
    }
    return pending().isPresent()
        ? save(new JobRequest.Remove(removal.force(), true))
        : slot.deleteAsync();
  }

  CompletionStage<Void> save(JobRequest next) {
    request.ifPresent(this::rejectIfForeign);
    return slot.saveAsync(next.text());
  }

  void rejectIfForeign(SavedCheckpoint replaced) {
    if (!isRequest(replaced)) {
      throw invalid(
          name,
          "cannot take requests, because other work uses the checkpoint of %s; rename one of them"
              .formatted(Quoted.text(replaced.name())));
    }
  }

  static boolean isRecord(SavedCheckpoint saved) {
    return saved.text().startsWith(JobRecord.TAG);
  }

  static boolean isRequest(SavedCheckpoint saved) {
    return saved.text().startsWith(JobRequest.TAG);
  }

  static InvalidLeaseArgumentException noRecord(String job) {
    return invalid(job, "has no record; list the jobs to check its name, or start it");
  }

  static InvalidLeaseArgumentException invalid(String job, String fault) {
    return new InvalidLeaseArgumentException("job", Quoted.text(job) + " " + fault);
  }
}
