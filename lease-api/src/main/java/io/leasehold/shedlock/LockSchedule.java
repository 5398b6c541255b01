package io.leasehold.shedlock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.concurrent.Strand;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.LockConfiguration;

/**
 * Keeps the expiry of one lock's lease in line with its ShedLock configuration.
 *
 * <p>A lock ends at {@code lockAtMostFor} while its task runs, and at {@code lockAtLeastFor} once
 * it is unlocked. The stored expiry is never later than that. It is earlier, and advanced
 * periodically, if the TTL or the store's limit is shorter. Thread-safe; the state is confined to a
 * strand.
 */
final class LockSchedule {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(LockSchedule.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Strand strand =
      new Strand(
          failure -> LOGGER.log(System.Logger.Level.ERROR, "Updating a lock failed", failure));
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private final TimedLease lease;
  private final LeaseSettings settings;
  private final Ticker ticker;
  private final Timer timer;

  private LockConfiguration configuration;
  private long startNanos;
  private State state = State.NEW;
  private boolean providerClosing;
  private CompletableFuture<Boolean> lastRequest = completedFuture(false);

  /** Whether the last request covers the lock's whole remaining time. */
  private boolean coversEnd;

  private Timer.Cancellable wakeUp = () -> {};

  private enum State {
    NEW,
    RUNNING,
    /** Not held, or revoked. The task may still run, so only its unlock releases the lease. */
    LOST,
    UNLOCKED,
    ENDED
  }

  LockSchedule(
      TimedLease lease,
      LeaseSettings settings,
      LockConfiguration configuration,
      Ticker ticker,
      Timer timer) {
    this.lease = lease;
    this.settings = settings;
    this.configuration = configuration;
    this.ticker = ticker;
    this.timer = timer;
    this.startNanos = ticker.nanos();
  }

  /** Completes when this lock no longer needs the timer. */
  CompletionStage<Void> finished() {
    return finished;
  }

  CompletionStage<Boolean> acquire() {
    return onStrand(() -> {
      state = State.RUNNING;
      return request(lease::acquire, _ -> end());
    });
  }

  CompletionStage<Boolean> extend(LockConfiguration extended) {
    return onStrand(() -> {
      if (state == State.RUNNING && !remaining().isZero()) {
        configuration = extended;
        startNanos = ticker.nanos();
      }
      return update();
    });
  }

  CompletionStage<Boolean> unlock() {
    return onStrand(() -> {
      if (state == State.LOST) {
        end();
        return lastRequest.exceptionally(this::unlockFailed);
      }
      if (state != State.RUNNING) {
        return completedFuture(false);
      }
      state = State.UNLOCKED;
      return update().exceptionally(this::unlockFailed);
    });
  }

  /** Does not fail the finished task: the request is retried, and the lease expires by itself. */
  private boolean unlockFailed(Throwable failure) {
    LOGGER.log(
        System.Logger.Level.WARNING,
        "Unlock of {0} was not confirmed, so it may stay locked until it expires: {1}",
        settings.name(),
        Futures.unwrap(failure).getMessage());
    return false;
  }

  /** Stores the lock's whole remaining time, because nothing will advance its expiry later. */
  CompletionStage<Boolean> providerClosing() {
    return onStrand(() -> {
      providerClosing = true;
      wakeUp.cancel();
      finished.complete(null);
      boolean upToDate = coversEnd && !lastRequest.isCompletedExceptionally();
      return upToDate || state == State.NEW || state == State.ENDED ? lastRequest : update();
    });
  }

  private CompletionStage<Boolean> update() {
    if (state == State.ENDED || state == State.LOST) {
      return completedFuture(false);
    }
    if (!remaining().isZero()) {
      return request(lease::expireAfter, this::updateFailed);
    }
    if (state == State.RUNNING) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "{0} exceeded its lockAtMostFor and is no longer locked",
          settings.name());
    }
    end();
    return lastRequest;
  }

  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  private CompletionStage<Boolean> request(
      Function<Duration, CompletionStage<Boolean>> send, Consumer<Throwable> onFailure) {
    wakeUp.cancel();
    Duration remaining = remaining();
    Duration horizon =
        providerClosing || state == State.UNLOCKED
            ? remaining
            : max(settings.ttl(), left(configuration.getLockAtLeastFor()));
    Duration duration = min(min(remaining, horizon), LeaseLimits.TTL_MAX);
    coversEnd = duration.equals(remaining);
    Duration untilUpdate =
        coversEnd ? duration : duration.minus(settings.ttl()).plus(settings.renewalInterval());
    long sentNanos = ticker.nanos();
    CompletableFuture<Boolean> request =
        completedFuture(max(duration, LeaseLimits.TTL_MIN)).thenCompose(send);
    lastRequest = request;
    return request.whenComplete((held, failure) ->
        strand.execute(() -> {
          if (lastRequest != request) {
            return;
          }
          if (failure != null) {
            onFailure.accept(Futures.unwrap(failure));
          } else if (held) {
            updateAfter(untilUpdate.minusNanos(ticker.nanos() - sentNanos));
          } else if (state == State.RUNNING) {
            state = State.LOST;
            finished.complete(null);
          } else {
            end();
          }
        }));
  }

  private void updateFailed(Throwable cause) {
    if (cause instanceof LeaseDeniedException) {
      LOGGER.log(
          System.Logger.Level.ERROR, "A lock keeps its earlier expiry: {0}", cause.getMessage());
      updateAfter(settings.renewalInterval());
    } else {
      updateAfter(min(RETRY_DELAY, settings.renewalInterval()));
    }
  }

  private void updateAfter(Duration delay) {
    if (!providerClosing) {
      wakeUp =
          timer.schedule(
              max(Duration.ZERO, min(delay, remaining())),
              () -> strand.execute(this::updateInBackground));
    }
  }

  private void updateInBackground() {
    boolean expected = state == State.RUNNING && !remaining().isZero();
    var _ =
        update()
            .thenAccept(held -> {
              if (expected && !held) {
                LOGGER.log(
                    System.Logger.Level.WARNING,
                    "Lock {0} expired or was revoked while its task is running",
                    settings.name());
              }
            });
  }

  private void end() {
    state = State.ENDED;
    wakeUp.cancel();
    lastRequest = lease.release().thenApply(_ -> false).toCompletableFuture();
    var _ = lastRequest.whenComplete((_, _) -> finished.complete(null));
  }

  private Duration remaining() {
    return left(
        state == State.UNLOCKED
            ? configuration.getLockAtLeastFor()
            : configuration.getLockAtMostFor());
  }

  private Duration left(Duration sinceStart) {
    return max(Duration.ZERO, sinceStart.minusNanos(ticker.nanos() - startNanos));
  }

  private CompletionStage<Boolean> onStrand(Supplier<CompletionStage<Boolean>> operation) {
    return CompletableFuture.supplyAsync(operation, strand).thenCompose(result -> result);
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  private static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }
}
