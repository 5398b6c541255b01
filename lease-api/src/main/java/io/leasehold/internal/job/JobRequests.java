package io.leasehold.internal.job;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.SavedCheckpoint;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.DenialObserver;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Follows the operator's {@link JobRequest} and {@link PauseSwitch} under one grant. Both change
 * only while the request's lease is held, so a watch of that lease says when to read them again,
 * and nothing polls. Confined to the job's loop.
 */
public final class JobRequests {

  /** A failed deletion also ends a grant of the watched lease, so it must not repeat at once. */
  private static final Duration DELETION_INTERVAL = Duration.ofMinutes(1);

  private final JobStart job;
  private final Runnable wake;

  private record Read(Optional<SavedCheckpoint> request, Optional<SavedCheckpoint> pause) {}

  private @Nullable StoreCall<Read> reading;
  private @Nullable PauseSwitch pause;
  private @Nullable Subscription watch;
  private @Nullable SavedCheckpoint stored;

  /** Causes the first read if the watch stays silent; null before the first poll. */
  private Timer.@Nullable Cancellable firstRead;

  private volatile boolean stale;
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
    if (firstRead == null) {
      firstRead = job.timer().schedule(job.settings().renewalInterval(), this::reread);
      try {
        watch = openWatch();
      } catch (RuntimeException reportedByTheRead) {
        stale = true;
      }
    }
    if (reading == null && stale) {
      firstRead.cancel();
      reading = new StoreCall<>(job, "read an operator's request", this::read, wake);
    }
    Read result = reading == null ? null : reading.poll();
    if (result != null) {
      stored = result.request().filter(it -> JobRequest.parse(it.text()).isPresent()).orElse(null);
      pause = result.pause().flatMap(PauseSwitch::parse).orElse(null);
      known = true;
      if (watch == null && !unavailable) {
        watch = openWatch();
      }
      reading = null;
      job.status().record().ifPresent(job.status()::recorded);
      wake.run(); // The request may have changed again.
    }
    return known;
  }

  /**
   * The watch's first event causes the first read. That read is linearizable and follows the
   * subscription, so the watch itself may begin with an older state.
   */
  private Subscription openWatch() {
    var observer = new DenialObserver(this::changed, _ -> reread(), _ -> reread());
    return job.provider().inspector().watch(leaseName(), observer);
  }

  private String leaseName() {
    return JobRequest.leaseOf(job.settings().name());
  }

  private CompletionStage<Read> read() {
    stale = false;
    return CompletableFuture.completedFuture(job.provider())
        .thenApply(LeaseProvider::inspector)
        .thenCompose(store ->
            store
                .findCheckpoint(leaseName())
                .thenCombine(
                    store.findCheckpoint(PauseSwitch.leaseOf(job.settings().name())), Read::new))
        .exceptionally(failure -> {
          Throwable cause = Futures.unwrap(failure);
          if (cause instanceof LeaseDeniedException
              || cause instanceof UnsupportedOperationException) {
            unavailable = true;
            job.plan().log().requestsUnavailable(cause);
            return new Read(Optional.empty(), Optional.empty());
          }
          throw new CompletionException(cause);
        });
  }

  private void changed(LeaseEvent event) {
    if (event.kind() != LeaseEvent.Kind.GRANTED) {
      reread();
    }
  }

  private void reread() {
    stale = true;
    wake.run();
  }

  /** Without a switch, a record keeps its pause. */
  public Optional<PauseSwitch> pause() {
    return Optional.ofNullable(pause);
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
    if (firstRead != null) {
      firstRead.cancel();
    }
    if (reading != null) {
      reading.cancel();
    }
    if (watch != null) {
      watch.close();
    }
  }
}
