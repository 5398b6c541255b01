package io.leasehold.internal.job;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.concurrent.Futures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Deletes a job's checkpoints. It acquires their leases for that, so it needs no right to revoke.
 * Each stage completes with false if another owner still uses the lease.
 */
public record JobCleanup(LeaseProvider provider, LeaseSettings job) {

  /** Outlasts an operator's save, and the release of an instance that stops at the same time. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  /** A handle of the job's own owner would share the grant of a singleton that replaces it. */
  private static final String OWNER_MARK = "#job";

  CompletionStage<Boolean> deleteRequest(Predicate<SavedCheckpoint> used) {
    return delete(JobRequest.leaseOf(job.name()), used);
  }

  /**
   * Deletes the position, the pause, the record and the request. Keeps them if the record changes
   * meanwhile: another instance then runs the job, and has released its lease only after a failure.
   * A request that stays is harmless, because a new record acknowledges it.
   */
  public CompletionStage<Boolean> deleteRecordAndRequest() {
    return CompletableFuture.completedFuture(job.name())
        .thenCompose(name -> lease(name).checkpoint(0).readAsync())
        .thenCompose(
            before -> holding(job.name(), checkpoint -> deleteUnchanged(checkpoint, before)));
  }

  private CompletionStage<Boolean> deleteUnchanged(
      Checkpoint checkpoint, Optional<SavedCheckpoint> before) {
    return checkpoint
        .readAsync()
        .thenCompose(saved ->
            saved.isPresent() && !saved.equals(before)
                ? CompletableFuture.completedStage(false)
                : deleteAll(checkpoint));
  }

  /**
   * The record goes after the position and the pause, so that no new job inherits them. An operator
   * who has still seen the record saves a pause before the request's lease is free.
   */
  private CompletionStage<Boolean> deleteAll(Checkpoint record) {
    return deleteOther(JobPosition.leaseOf(job.name()), it -> !it.text().startsWith(JobRecord.TAG))
        .thenCombine(deletePause(), Boolean::logicalAnd)
        .thenCompose(deleted ->
            deleted
                ? deleteIf(record, it -> it.text().startsWith(JobRecord.TAG))
                    .thenCompose(_ -> deleteAnyRequest())
                    .thenCompose(_ -> deletePause())
                    .thenApply(_ -> true)
                : CompletableFuture.completedStage(false));
  }

  private CompletionStage<Boolean> deletePause() {
    return deleteOther(PauseSwitch.leaseOf(job.name()), it -> it.text().startsWith(JobRequest.TAG));
  }

  /** Most jobs have no such checkpoint, which then costs no log entry. */
  private CompletionStage<Boolean> deleteOther(String name, Predicate<SavedCheckpoint> isOwn) {
    return lease(name)
        .checkpoint(0)
        .readAsync()
        .thenCompose(saved ->
            saved.filter(isOwn).isPresent()
                ? delete(name, isOwn)
                : CompletableFuture.completedStage(true));
  }

  private CompletionStage<Boolean> delete(String name, Predicate<SavedCheckpoint> condition) {
    return holding(name, checkpoint -> deleteIf(checkpoint, condition).thenApply(_ -> true));
  }

  static LeaseSettings ownSettings(LeaseSettings job, String name) {
    return LeaseSettings.of(name, job.owner() + OWNER_MARK, job.ttl())
        .withValue(JobRecord.LEASE_VALUE);
  }

  private Lease lease(String name) {
    return provider.lease(ownSettings(job, name));
  }

  private CompletionStage<?> deleteAnyRequest() {
    return deleteRequest(it -> it.text().startsWith(JobRequest.TAG))
        .exceptionally(failure -> {
          if (Futures.unwrap(failure) instanceof LeaseDeniedException) {
            return false; // The job has ignored requests, too.
          }
          throw new CompletionException(Futures.unwrap(failure));
        });
  }

  private static CompletionStage<?> deleteIf(
      Checkpoint checkpoint, Predicate<SavedCheckpoint> condition) {
    return checkpoint
        .readAsync()
        .thenCompose(saved ->
            saved.filter(condition).isPresent()
                ? checkpoint.deleteAsync()
                : CompletableFuture.completedStage(null));
  }

  private CompletionStage<Boolean> holding(
      String name, Function<Checkpoint, CompletionStage<Boolean>> action) {
    return CompletableFuture.completedFuture(name)
        .thenApply(this::lease)
        .thenCompose(lease -> BriefHold.of(lease, WAIT, action));
  }
}
