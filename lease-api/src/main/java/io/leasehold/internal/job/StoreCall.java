package io.leasehold.internal.job;

import io.leasehold.LeaseNotHeldException;
import io.leasehold.UpgradePendingException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A job's request to the store, which is repeated until it succeeds. From its first failure, which
 * is logged, the job is failing. Confined to the job's loop.
 */
public final class StoreCall<T> {

  private static final Duration RETRY_DELAY_FIRST = Duration.ofMillis(250);
  private static final int DOUBLINGS_MAX = 4;

  private final JobStart job;
  private final String action;
  private final Supplier<? extends CompletionStage<T>> request;
  private final Runnable wake;

  private @Nullable CompletableFuture<T> sent;
  private Timer.Cancellable alarm = () -> {};
  private volatile boolean due = true;
  private int failures;

  /**
   * @param action completes "cannot" in the log
   * @param wake makes the loop call {@link #poll}
   */
  public StoreCall(
      JobStart job, String action, Supplier<? extends CompletionStage<T>> request, Runnable wake) {
    this.job = job;
    this.action = action;
    this.request = request;
    this.wake = wake;
  }

  /**
   * Sends the request if that is due, and returns its result once it has succeeded.
   *
   * @throws UpgradePendingException if the cluster has no checkpoints, which no retry cures
   */
  public @Nullable T poll() {
    CompletableFuture<T> current = sent;
    if (current == null && due) {
      current = CompletableFuture.completedFuture(request).thenCompose(Supplier::get);
      sent = current;
      if (!current.isDone()) {
        var _ = current.whenComplete((_, _) -> wake.run());
      }
    }
    if (current == null || !current.isDone()) {
      return null;
    }
    if (!current.isCompletedExceptionally()) {
      return current.join();
    }
    Throwable cause = Futures.unwrap(current.handle((_, failure) -> failure).join());
    if (cause instanceof UpgradePendingException noCheckpoints) {
      sent = null;
      throw noCheckpoints;
    }
    retry(cause);
    return null;
  }

  private void retry(Throwable cause) {
    double factor = (1 << Math.min(failures, DOUBLINGS_MAX)) * (1 + job.jitter() / 4);
    due = false;
    alarm =
        job.timer()
            .schedule(
                Duration.ofMillis((long) (RETRY_DELAY_FIRST.toMillis() * factor)),
                () -> {
                  due = true;
                  wake.run();
                });
    sent = null;
    if (!(cause instanceof LeaseNotHeldException)) { // The loss has its own report.
      job.status().setTroubled();
      if (failures == 0) {
        job.plan().log().callFailed(action, cause);
      }
    }
    failures = Math.min(failures + 1, DOUBLINGS_MAX);
  }

  public boolean awaitsResponse() {
    return sent != null;
  }

  public void cancel() {
    alarm.cancel();
  }
}
