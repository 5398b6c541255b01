package io.leasehold.server.run;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The claim of the period in which {@code run --once-per} was started. See {@link Ticks}. */
final class TickClaim {

  private static final int ATTEMPTS_MAX = 10;

  /**
   * Keeps a waiter within the 24 h that a claim lasts at most, also if the store's clock is fast.
   */
  private static final Duration WAIT_MAX = Duration.ofHours(21);

  private static final long RELEASE_SECONDS = 5;

  private final Ticks ticks;
  private final Instant waitEnd;
  private final long tick;
  private final TimedLease lease;
  private final InstantSource clock;
  private final Executor retries;

  /** The value of {@code --once-per}, and the time that selects the tick. */
  record Period(Duration length, Instant started) {}

  /**
   * @param retries runs each retry after a delay
   */
  TickClaim(
      LeaseProvider leases,
      LeaseSettings settings,
      Period period,
      InstantSource clock,
      Executor retries) {
    this.ticks = new Ticks(settings.name(), period.length(), Duration.ZERO);
    this.tick = ticks.at(period.started());
    this.lease =
        leases.timedLease(ticks.claimName(tick), Ticks.claimOwner(settings.owner())).orElseThrow();
    this.waitEnd =
        Collections.min(List.of(ticks.timeOf(tick + 1), period.started().plus(WAIT_MAX)));
    this.clock = clock;
    this.retries = retries;
  }

  Instant time() {
    return ticks.timeOf(tick);
  }

  /** Ends a wait with the period, after which a free claim soon proves nothing. */
  Duration limit(Duration wait) {
    Duration left = Duration.between(clock.instant(), waitEnd);
    if (left.isNegative()) {
      return Duration.ZERO;
    }
    return left.compareTo(wait) < 0 ? left : wait;
  }

  /**
   * Claims the tick, and retries failures while the job's lease is held.
   *
   * @return true if the command may start, false if the tick was already claimed
   */
  CompletableFuture<Boolean> acquire(BooleanSupplier holdsJob) {
    return attempt(1, null, holdsJob).toCompletableFuture();
  }

  private CompletionStage<Boolean> attempt(
      int number, @Nullable Throwable earlier, BooleanSupplier holdsJob) {
    Instant now = clock.instant();
    if (isTooLate(now)) {
      return tooLate();
    }
    return lease
        .acquire(ticks.claimDuration(tick, now))
        .<CompletionStage<Boolean>>handle((granted, failure) -> {
          if (failure == null && granted) {
            return isTooLate(clock.instant()) ? tooLate() : CompletableFuture.completedStage(true);
          }
          // After an unknown outcome, the holder may be that request, which is being released.
          Throwable cause = failure == null ? earlier : Futures.unwrap(failure);
          if (cause == null) {
            return CompletableFuture.completedStage(false);
          }
          if (number == ATTEMPTS_MAX
              || cause instanceof LeaseDeniedException
              || !holdsJob.getAsBoolean()) {
            return CompletableFuture.failedStage(cause);
          }
          // Only a refusal uses up the extra attempt that an unknown outcome gets.
          Throwable latestUnknown = cause instanceof LeaseIndeterminateException ? cause : earlier;
          Throwable unknown = failure == null ? null : latestUnknown;
          return CompletableFuture.completedStage(number + 1)
              .thenComposeAsync(next -> attempt(next, unknown, holdsJob), retries);
        })
        .thenCompose(result -> result);
  }

  private boolean isTooLate(Instant now) {
    return !now.isBefore(waitEnd.plus(Ticks.CLAIM_ALLOWANCE));
  }

  private static CompletionStage<Boolean> tooLate() {
    return CompletableFuture.failedStage(
        new LeaseUnavailableException(
            "its period ended over %s ago; raise --once-per to leave more time for the start"
                .formatted(DurationText.of(Ticks.CLAIM_ALLOWANCE))));
  }

  /**
   * Tries briefly to leave the tick to a later host. Call it only if the command has not started.
   */
  void release() {
    lease
        .release()
        .toCompletableFuture()
        .completeOnTimeout(null, RELEASE_SECONDS, TimeUnit.SECONDS)
        .exceptionally(_ -> null)
        .join();
  }
}
