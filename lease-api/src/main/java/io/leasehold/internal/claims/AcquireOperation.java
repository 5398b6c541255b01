package io.leasehold.internal.claims;

import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.provider.Trust;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An acquire, shared by all calls until the next release. Confirms an existing grant, or requests
 * the lease and retries with a new claim each time. Guarded by the client's lock.
 */
final class AcquireOperation implements Operation {

  private enum Phase {
    /** Not started, or waiting to retry. */
    IDLE,
    /** A request is in flight. */
    IN_FLIGHT,
    ENDED
  }

  /** Waiters poll this many times per TTL, in addition to reacting to watch events. */
  private static final int TRIES_PER_TTL = 5;

  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  /** The request timeout, unless a grant would be valid for less than this. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration ENDLESS = Duration.ofDays(36_500);

  private final LeaseClient client;
  private final LeaseState state;
  private final LeaseSettings settings;
  private final List<Caller> callers = new ArrayList<>();

  private Phase phase = Phase.IDLE;
  private boolean begun;
  private int attemptsLeft;
  private Timer.Cancellable timer = () -> {};
  private @Nullable ReleaseOperation undoneBy;
  private @Nullable WaiterWatch watch;

  /** Whether the lease may have become free since the last request. */
  private boolean freed;

  /** The number of the current request. Responses to earlier requests are ignored. */
  private long request;

  /** The claim of the latest attempt. */
  private @Nullable Claim claimed;

  AcquireOperation(LeaseClient client, LeaseState state, LeaseSettings settings) {
    this.client = client;
    this.state = state;
    this.settings = settings;
    this.attemptsLeft = settings.acquireRetries();
  }

  /** One call of acquire. */
  private record Caller(CompletableFuture<Boolean> result, boolean waits, long untilNanos) {}

  /** Adds a call. */
  void join(CompletableFuture<Boolean> result, Duration maxWait) {
    if (result.isDone()) {
      return;
    }
    Duration wait = maxWait.compareTo(ENDLESS) > 0 ? ENDLESS : maxWait;
    callers.add(new Caller(result, !wait.isZero(), client.nanos() + wait.toNanos()));
    retryIfIdle();
  }

  /** Removes a caller that completed its own stage. Stops waiting if it was the last. */
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  void forget(CompletableFuture<Boolean> result) {
    boolean left = callers.removeIf(caller -> caller.result == result);
    if (left && callers.isEmpty()) {
      stopWaiting();
    }
  }

  /** Stops retrying, and leaves any grant that this acquire still obtains to the given release. */
  void undo(ReleaseOperation release) {
    if (undoneBy == null) {
      undoneBy = release;
      stopWaiting();
    }
  }

  private boolean isUnwanted() {
    return undoneBy != null || callers.isEmpty();
  }

  private void stopWaiting() {
    if (begun && phase == Phase.IDLE) {
      refuse();
    }
  }

  @Override
  public boolean isAwaited() {
    return true;
  }

  @Override
  public void begin() {
    begun = true;
    Grant held = state.grant();
    if (callers.isEmpty()) {
      end();
    } else if (held != null) {
      confirm(held);
    } else {
      ask();
    }
  }

  private long startRequest(Runnable onNoResponse) {
    timer.cancel();
    phase = Phase.IN_FLIGHT;
    long number = ++request;
    timer =
        client.schedule(
            Duration.ofNanos(Math.min(Trust.nanosOf(settings), REQUEST_TIMEOUT.toNanos())),
            () -> {
              if (isAwaited(number)) {
                onNoResponse.run();
              }
            });
    return number;
  }

  private boolean isAwaited(long number) {
    return phase == Phase.IN_FLIGHT && request == number;
  }

  private void confirm(Grant held) {
    long number = startRequest(() -> fail(indeterminate("timed out waiting for the store", null)));
    held.renew(
        confirmed -> {
          if (isAwaited(number)) {
            confirmed(held, confirmed);
          }
        },
        failure -> {
          if (isAwaited(number)) {
            fail(indeterminate("the store did not confirm the grant", failure));
          }
        });
  }

  private void confirmed(Grant held, boolean confirmed) {
    if (confirmed && (undoneBy != null || state.grant() == held)) {
      succeed(held);
    } else if (undoneBy != null) {
      fail(unavailable("released while the acquire was in progress"));
    } else if (!held.isValid()) {
      // Fail instead of retrying: the grant would block a new attempt until it is released.
      fail(indeterminate("the confirmation arrived after the local deadline; releasing it", null));
    } else {
      ask();
    }
  }

  private void ask() {
    watchIfWaiting();
    freed = false;
    attemptsLeft--;
    Claim claim = client.store().claim(settings);
    claimed = claim;
    long sentNanos = client.nanos();
    long number =
        startRequest(() -> {
          giveBack(claim);
          fail(indeterminate("timed out waiting for the store", null));
        });
    client.ask(
        claim::ask,
        token -> {
          if (isAwaited(number)) {
            onResponse(claim, sentNanos, token);
          }
        },
        failure -> {
          if (isAwaited(number)) {
            failed(claim, failure);
          }
        });
  }

  private void giveBack(Claim claim) {
    if (undoneBy != null) {
      undoneBy.giveBack(settings, claim);
    } else {
      state.giveBack(settings, claim);
    }
  }

  private void failed(Claim claim, Throwable failure) {
    if (failure instanceof RequestRejectedException) {
      fail(
          new LeaseUnavailableException(
              "lease " + settings.name() + ": " + failure.getMessage(), failure.getCause()));
    } else if (failure instanceof LeaseUnavailableException nothing) {
      if (!isUnwanted() && callers.stream().allMatch(this::canWait)) {
        client.outageLog().failed("acquire", settings.name(), nothing);
        scheduleRetry();
      } else {
        fail(nothing);
      }
    } else {
      giveBack(claim);
      fail(indeterminate("the request failed, but the lease may have been granted", failure));
    }
  }

  private void onResponse(Claim claim, long sentNanos, OptionalLong token) {
    if (token.isPresent()) {
      granted(claim, new Grant(client, state, settings, claim, token.getAsLong(), sentNanos));
    } else {
      refused(claim);
    }
  }

  private void granted(Claim claim, Grant granted) {
    if (!granted.isValid()) {
      giveBack(claim);
      fail(indeterminate("the grant arrived after its local deadline; releasing it", null));
    } else if (isUnwanted()) {
      giveBack(claim);
      succeed(granted);
    } else {
      state.granted(granted);
      succeed(granted);
    }
  }

  private void refused(Claim claim) {
    phase = Phase.IDLE;
    if (isUnwanted()) {
      refuse();
      return;
    }
    List<Caller> exhausted = callers.stream().filter(this::isExhausted).toList();
    if (!exhausted.isEmpty()) {
      client.later(claim::gaveUp);
    }
    dismiss(exhausted);
    if (callers.isEmpty()) {
      end();
    } else if (freed) {
      ask();
    } else {
      scheduleRetry();
    }
  }

  private void scheduleRetry() {
    phase = Phase.IDLE;
    timer.cancel();
    long pauseNanos = callers.stream().mapToLong(this::pauseNanos).min().orElseThrow();
    timer = client.schedule(Duration.ofNanos(pauseNanos), this::retryIfIdle);
  }

  private boolean canWait(Caller caller) {
    return caller.waits && leftNanos(caller) > 0;
  }

  private boolean isExhausted(Caller caller) {
    return caller.waits ? !canWait(caller) : attemptsLeft <= 0;
  }

  /** Returns a caller's delay before the next attempt. */
  private long pauseNanos(Caller caller) {
    if (!caller.waits) {
      return settings.acquireRetryDelay().toNanos();
    }
    long pauseNanos = Math.min(settings.ttl().toNanos() / TRIES_PER_TTL, PAUSE_MAX.toNanos());
    return Math.min(leftNanos(caller), pauseNanos);
  }

  private long leftNanos(Caller caller) {
    return caller.untilNanos - client.nanos();
  }

  private void dismiss(List<Caller> refused) {
    callers.removeAll(refused);
    refused.forEach(caller -> client.later(() -> caller.result.complete(false)));
  }

  private void watchIfWaiting() {
    if (watch == null && callers.stream().anyMatch(Caller::waits)) {
      WaiterWatch opened =
          new WaiterWatch(client.store(), settings.name(), () -> client.run(this::mayBeFree));
      watch = opened;
      client.changeWatch(opened::open);
    }
  }

  private void mayBeFree() {
    freed = true;
    retryIfIdle();
  }

  private void retryIfIdle() {
    if (begun && phase == Phase.IDLE) {
      ask();
    }
  }

  /** Completes all callers with true. */
  private void succeed(Grant granted) {
    granted.recipients().expect(callers.size());
    for (Caller caller : callers) {
      client.later(() -> {
        granted.recipients().told(caller.result.complete(true));
        if (granted.recipients().haveLeft()) {
          client.run(state::releaseIfAbandoned);
        }
      });
    }
    callers.clear();
    end();
  }

  private void refuse() {
    dismiss(List.copyOf(callers));
    end();
  }

  private void fail(LeaseException why) {
    callers.forEach(caller -> client.later(() -> caller.result.completeExceptionally(why)));
    callers.clear();
    end();
  }

  private void end() {
    phase = Phase.ENDED;
    timer.cancel();
    if (watch != null) {
      client.changeWatch(watch::close);
    }
    state.ended(this);
  }

  @Override
  public void close() {
    LeaseException why = unavailable("the provider was closed before the operation completed");
    if (!begun) {
      callers.forEach(caller -> client.later(() -> caller.result.completeExceptionally(why)));
      callers.clear();
    } else if (phase != Phase.ENDED) {
      if (phase == Phase.IN_FLIGHT && claimed != null) {
        giveBack(claimed);
      }
      fail(why);
    }
  }

  private LeaseException indeterminate(String why, @Nullable Throwable cause) {
    String detail = cause == null ? "" : ": " + OutageLog.describe(cause);
    return new LeaseIndeterminateException("lease " + settings.name() + ": " + why + detail, cause);
  }

  private LeaseException unavailable(String why) {
    return new LeaseUnavailableException("lease " + settings.name() + ": " + why);
  }
}
