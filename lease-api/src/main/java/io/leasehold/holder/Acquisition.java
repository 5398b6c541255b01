package io.leasehold.holder;

import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An acquire, shared by all calls until the next release. Confirms an existing grant, or requests the lease and retries with a new claim each time. Guarded by the client's lock.
 */
final class Acquisition implements Step {

  private enum Phase {
    /**
     * Not started, or waiting to retry.
     */
    IDLE,
    /**
     * A request is in flight.
     */
    ASKED,
    ENDED
  }

  /**
   * Waiters poll this many times per TTL, in addition to reacting to watch events.
   */
  private static final int TRIES_PER_TTL = 5;

  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  /**
   * The request timeout, unless a grant would be valid for less than this.
   */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

  private static final Duration ENDLESS = Duration.ofDays(36_500);

  private final Node node;
  private final Hold hold;
  private final LeaseSettings settings;
  private final List<Caller> callers = new ArrayList<>();

  private Phase phase = Phase.IDLE;
  private boolean begun;
  private int triesLeft;
  private Timer.Cancellable timer = () -> {};
  private @Nullable Release undoneBy;
  private @Nullable FreedWatch watch;

  /** Whether the lease may have become free since the last request. */
  private boolean freed;

  /**
   * The number of the current request. Responses to earlier requests are ignored.
   */
  private long request;

  /**
   * The claim of the latest attempt.
   */
  private @Nullable Claim claimed;

  Acquisition(Node node, Hold hold, LeaseSettings settings) {
    this.node = node;
    this.hold = hold;
    this.settings = settings;
    this.triesLeft = settings.acquireRetries();
  }


  /** One call of acquire. */
  private record Caller(CompletableFuture<Boolean> answer, boolean waits, long untilNanos) {}

  /** Adds a call. */
  void join(CompletableFuture<Boolean> answer, Duration maxWait) {
    if (answer.isDone()) {
      return;
    }
    Duration wait = maxWait.compareTo(ENDLESS) > 0 ? ENDLESS : maxWait;
    callers.add(new Caller(answer, !wait.isZero(), node.nanos() + wait.toNanos()));
    askIfIdle();
  }

  /**
   * Removes a caller that completed its own stage. Stops waiting if it was the last.
   */
  void forget(CompletableFuture<Boolean> answer) {
    boolean left = callers.removeIf(caller -> caller.answer == answer);
    if (left && callers.isEmpty()) {
      stopWaiting();
    }
  }

  /**
   * Passes any resulting grant to the given release.
   */
  void undo(Release release) {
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
    Tenure held = hold.tenure();
    if (callers.isEmpty()) {
      end();
    } else if (held != null) {
      confirm(held);
    } else {
      ask();
    }
  }


  private long asked(Runnable unanswered) {
    timer.cancel();
    phase = Phase.ASKED;
    long number = ++request;
    timer =
        node.schedule(
            Duration.ofNanos(Math.min(Trust.nanosOf(settings), ANSWER_MAX.toNanos())),
            () -> {
              if (isAwaited(number)) {
                unanswered.run();
              }
            });
    return number;
  }

  private boolean isAwaited(long number) {
    return phase == Phase.ASKED && request == number;
  }

  private void confirm(Tenure held) {
    long number = asked(() -> fail(indeterminate("timed out waiting for the store", null)));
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

  private void confirmed(Tenure held, boolean confirmed) {
    if (confirmed && (undoneBy != null || hold.tenure() == held)) {
      succeed(held);
    } else if (undoneBy != null) {
      fail(unavailable("released while the acquire was in progress"));
    } else if (!held.isTrusted()) {
      // The grant is being released; until then it would block a new attempt.
      fail(indeterminate("the confirmation arrived after the local deadline; releasing it", null));
    } else {
      ask();
    }
  }

  private void ask() {
    watchIfSomebodyWaits();
    freed = false;
    triesLeft--;
    Claim claim = node.store().claim(settings);
    claimed = claim;
    long sentNanos = node.nanos();
    long number =
        asked(
            () -> {
              giveBack(claim);
              fail(indeterminate("timed out waiting for the store", null));
            });
    node.ask(
        claim::ask,
        token -> {
          if (isAwaited(number)) {
            answered(claim, sentNanos, token);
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
      hold.giveBack(settings, claim);
    }
  }

  private void failed(Claim claim, Throwable failure) {
    if (failure instanceof RequestRejectedException) {
      fail(
          new LeaseUnavailableException(
              "lease " + settings.name() + ": " + failure.getMessage(), failure.getCause()));
    } else if (failure instanceof LeaseUnavailableException nothing) {
      if (!isUnwanted() && callers.stream().allMatch(this::canWait)) {
        node.outageLog().failed("acquire", settings.name(), nothing);
        askLater();
      } else {
        fail(nothing);
      }
    } else {
      giveBack(claim);
      fail(indeterminate("the request failed, but the lease may have been granted", failure));
    }
  }

  private void answered(Claim claim, long sentNanos, OptionalLong token) {
    if (token.isPresent()) {
      granted(claim, new Tenure(node, hold, settings, claim, token.getAsLong(), sentNanos));
    } else {
      refused();
    }
  }

  private void granted(Claim claim, Tenure granted) {
    if (!granted.isTrusted()) {
      giveBack(claim);
      fail(indeterminate("the grant arrived after its local deadline; releasing it", null));
    } else if (isUnwanted()) {
      giveBack(claim);
      succeed(granted);
    } else {
      hold.granted(granted);
      succeed(granted);
    }
  }


  private void refused() {
    phase = Phase.IDLE;
    if (isUnwanted()) {
      refuse();
      return;
    }
    dismiss(callers.stream().filter(this::hasHadItsTries).toList());
    if (callers.isEmpty()) {
      end();
    } else if (freed) {
      ask();
    } else {
      askLater();
    }
  }

  private void askLater() {
    phase = Phase.IDLE;
    timer.cancel();
    long pauseNanos = callers.stream().mapToLong(this::pauseNanos).min().orElseThrow();
    timer = node.schedule(Duration.ofNanos(pauseNanos), this::askIfIdle);
  }

  private boolean canWait(Caller caller) {
    return caller.waits && leftNanos(caller) > 0;
  }

  private boolean hasHadItsTries(Caller caller) {
    return caller.waits ? !canWait(caller) : triesLeft <= 0;
  }

  /**
   * Returns a caller's delay before the next attempt.
   */
  private long pauseNanos(Caller caller) {
    if (!caller.waits) {
      return settings.acquireRetryDelay().toNanos();
    }
    long pauseNanos = Math.min(settings.ttl().toNanos() / TRIES_PER_TTL, PAUSE_MAX.toNanos());
    return Math.min(leftNanos(caller), pauseNanos);
  }

  private long leftNanos(Caller caller) {
    return caller.untilNanos - node.nanos();
  }

  private void dismiss(List<Caller> refused) {
    callers.removeAll(refused);
    refused.forEach(caller -> node.later(() -> caller.answer.complete(false)));
  }

  private void watchIfSomebodyWaits() {
    if (watch == null && callers.stream().anyMatch(Caller::waits)) {
      FreedWatch opened =
          new FreedWatch(node.store(), settings.name(), () -> node.run(this::mayBeFree));
      watch = opened;
      node.send(opened::open);
    }
  }

  private void mayBeFree() {
    freed = true;
    askIfIdle();
  }

  private void askIfIdle() {
    if (begun && phase == Phase.IDLE) {
      ask();
    }
  }


  /**
   * Completes all callers with true.
   */
  private void succeed(Tenure granted) {
    granted.recipients().expect(callers.size());
    for (Caller caller : callers) {
      node.later(
          () -> {
            granted.recipients().told(caller.answer.complete(true));
            if (granted.recipients().haveLeft()) {
              node.run(hold::giveBackIfAllHaveLeft);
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
    callers.forEach(caller -> node.later(() -> caller.answer.completeExceptionally(why)));
    callers.clear();
    end();
  }

  private void end() {
    phase = Phase.ENDED;
    timer.cancel();
    if (watch != null) {
      node.send(watch::close);
    }
    hold.ended(this);
  }

  @Override
  public void close() {
    LeaseException why = unavailable("the provider was closed before the operation completed");
    if (!begun) {
      callers.forEach(caller -> node.later(() -> caller.answer.completeExceptionally(why)));
      callers.clear();
    } else if (phase != Phase.ENDED) {
      if (phase == Phase.ASKED && claimed != null) {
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
