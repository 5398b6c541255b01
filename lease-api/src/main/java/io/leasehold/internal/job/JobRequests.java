package io.leasehold.internal.job;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseEvent;
import io.leasehold.SavedCheckpoint;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Follows the operator's {@link JobRequest} under one grant. A request can change only while its
 * lease is held, so a watch of that lease says when to read it again, and nothing polls. Confined
 * to the job's loop.
 */
public final class JobRequests {

  /** A failed deletion also ends a grant of the watched lease, so it must not repeat at once. */
  private static final Duration DELETION_INTERVAL = Duration.ofMinutes(1);

  private final JobStart job;
  private final Runnable wake;

  private @Nullable StoreCall<Optional<SavedCheckpoint>> reading;
  private @Nullable Subscription watch;
  private @Nullable SavedCheckpoint stored;
  private volatile boolean stale = true;
  private volatile boolean unavailable;
  private boolean known;
  private long deletedToken;
  private Instant deleteAgainAt = Instant.MIN;

  public JobRequests(JobStart job, Runnable wake) {
    this.job = job;
    this.wake = wake;
  }

  /** Continues any read, and returns whether the first one has ended. */
  public boolean poll() {
    if (reading == null && stale) {
      reading = new StoreCall<>(job, "read an operator's request", this::read, wake);
    }
    Optional<SavedCheckpoint> result = reading == null ? null : reading.poll();
    if (result != null) {
      stored = result.filter(it -> JobRequest.parse(it.text()).isPresent()).orElse(null);
      known = true;
      if (watch == null && !unavailable) {
        watch = job.provider().inspector().watch(leaseName(), this::changed);
      }
      reading = null;
      job.status().record().ifPresent(job.status()::recorded);
      wake.run(); // The request may have changed again.
    }
    return known;
  }

  private String leaseName() {
    return JobRequest.leaseOf(job.settings().name());
  }

  private CompletionStage<Optional<SavedCheckpoint>> read() {
    stale = false;
    return CompletableFuture.completedFuture(job.provider())
        .thenCompose(it -> it.inspector().findCheckpoint(leaseName()))
        .exceptionally(failure -> {
          Throwable cause = Futures.unwrap(failure);
          if (cause instanceof LeaseDeniedException
              || cause instanceof UnsupportedOperationException) {
            unavailable = true;
            job.plan().log().requestsUnavailable(cause);
            return Optional.empty();
          }
          throw new CompletionException(cause);
        });
  }

  private void changed(LeaseEvent event) {
    if (event.kind() != LeaseEvent.Kind.GRANTED) {
      stale = true;
      wake.run();
    }
  }

  /** Returns the token of the stored request, or 0. */
  public long token() {
    return stored == null ? 0 : stored.fencingToken();
  }

  public Optional<JobRequest> pending(long acknowledged) {
    return Optional.ofNullable(stored).flatMap(it -> JobRequest.pending(it, acknowledged));
  }

  /** Deletes a request that is used or restored. After a failure, a later call tries again. */
  public void deleteIfUsed(long acknowledged, Instant now) {
    SavedCheckpoint used = stored;
    if (used != null
        && pending(acknowledged).isEmpty()
        && (used.fencingToken() != deletedToken || !now.isBefore(deleteAgainAt))) {
      deletedToken = used.fencingToken();
      deleteAgainAt = now.plus(DELETION_INTERVAL);
      var _ =
          new JobCleanup(job.provider(), job.settings())
              .deleteRequest(used::equals)
              .exceptionally(failure -> {
                job.plan().log().deletionFailed("used request", Futures.unwrap(failure));
                return false;
              });
    }
  }

  /** Returns whether there is nothing to read, to act on or to delete. */
  public boolean isIdle() {
    return reading == null && stored == null;
  }

  public void close() {
    if (reading != null) {
      reading.cancel();
    }
    if (watch != null) {
      watch.close();
    }
  }
}
