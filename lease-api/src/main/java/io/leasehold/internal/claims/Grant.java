package io.leasehold.internal.claims;

import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.Recipients;
import io.leasehold.internal.provider.Trust;
import io.leasehold.time.Timer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The client's view of a grant; sends and retries its renewals. A grant is valid until its local
 * deadline, and permanently invalid once any thread has seen the deadline pass. Methods require the
 * client's lock unless marked thread-safe.
 */
final class Grant {

  /** An unacknowledged renewal is retried this many times per TTL. */
  private static final int TRIES_PER_TTL = 10;

  private final LeaseClient client;
  private final LeaseState state;
  private final LeaseSettings settings;
  private final Claim claim;
  private final long token;
  private final long validityNanos;
  private final long retryNanos;

  private volatile long deadlineNanos;
  private volatile boolean invalidated;

  private boolean ended;

  /** Suffix of the loss message; empty if no renewal has failed since the last success. */
  private String lastFailure = "";

  private final Recipients recipients = new Recipients();

  /** The time of the next renewal, unless a response reschedules it. */
  private long dueNanos;

  private Timer.Cancellable timer = () -> {};

  /**
   * @param sentNanos when the granted request was sent
   */
  Grant(
      LeaseClient client,
      LeaseState state,
      LeaseSettings settings,
      Claim claim,
      long token,
      long sentNanos) {
    this.client = client;
    this.state = state;
    this.settings = settings;
    this.claim = claim;
    this.token = token;
    this.validityNanos = Trust.nanosOf(settings);
    this.retryNanos = settings.ttl().toNanos() / TRIES_PER_TTL;
    this.deadlineNanos = sentNanos + validityNanos;
    this.dueNanos = sentNanos + settings.renewalInterval().toNanos();
  }

  LeaseSettings settings() {
    return settings;
  }

  Claim claim() {
    return claim;
  }

  /** Thread-safe. */
  long token() {
    return token;
  }

  /**
   * Returns whether the grant is valid. The result never changes from false to true, even if an
   * acknowledgement extends the deadline concurrently. Thread-safe.
   */
  boolean isValid() {
    if (invalidated) {
      return false;
    }
    if (client.nanos() - deadlineNanos >= 0) {
      invalidated = true;
      return false;
    }
    return true;
  }

  /** Thread-safe. */
  long remainingNanos() {
    return deadlineNanos - client.nanos();
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  Recipients recipients() {
    return recipients;
  }

  /** Starts renewals and deadline checks. */
  void begin() {
    setTimer();
  }

  /** Stops renewals. */
  void end() {
    ended = true;
    timer.cancel();
  }

  private void setTimer() {
    if (ended) {
      return;
    }
    Timer.Cancellable previous = timer;
    long nextNanos = dueNanos - deadlineNanos < 0 ? dueNanos : deadlineNanos;
    timer = client.scheduleAt(nextNanos, this::onTimer);
    // Cancel last, so that a failure to schedule leaves a deadline check.
    previous.cancel();
  }

  /** Checks the deadline, and renews if that is due. May be called at any time. */
  void onTimer() {
    if (ended) {
      return;
    }
    checkDeadline();
    if (!ended && client.nanos() - dueNanos >= 0) {
      renew(_ -> {}, this::renewalFailed);
    }
    setTimer();
  }

  private void renewalFailed(Throwable failure) {
    if (!ended) {
      lastFailure = ": " + OutageLog.describe(failure);
      client.outageLog().failed("renew", settings.name(), failure);
    }
  }

  /** Reports the grant as lost if its deadline has passed. */
  void checkDeadline() {
    if (!ended && !isValid()) {
      state.lose(
          this,
          LeaseLost.Reason.UNREACHABLE,
          "no renewal was acknowledged before the local deadline" + lastFailure);
    }
  }

  /**
   * Sends a renewal immediately.
   *
   * @param onResponse receives whether the store confirmed the grant and it is still valid; also
   *     called after a release
   * @param failed receives the failure if the outcome is unknown
   */
  void renew(Consumer<Boolean> onResponse, Consumer<Throwable> failed) {
    long sentNanos = client.nanos();
    dueNanos = sentNanos + retryNanos;
    client.ask(
        claim::renew,
        reason -> {
          renewed(sentNanos, reason);
          onResponse.accept(reason.isEmpty() && isValid());
        },
        failed);
  }

  private void renewed(long sentNanos, Optional<LeaseLost.Reason> lost) {
    checkDeadline();
    if (ended) {
      return;
    }
    if (lost.isPresent()) {
      state.lose(this, lost.get(), "the store reports that the lease is no longer held");
      return;
    }
    lastFailure = "";
    if (sentNanos + validityNanos - deadlineNanos > 0) {
      deadlineNanos = sentNanos + validityNanos;
      dueNanos = sentNanos + settings.renewalInterval().toNanos();
    }
    setTimer();
  }
}
