package io.leasehold.memory;

import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.provider.Trust;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An acquire, shared by all calls made while it is in progress. Confirms an existing grant,
 * requests the lease with retries, or waits in the queue. Guarded by the store's lock.
 */
final class AcquireOperation {

  private enum Phase {
    /** A request is in flight. */
    IN_FLIGHT,
    /** Another holder has the lease; waiting to retry. */
    PAUSING,
    /** Waiting in the store's queue. */
    QUEUED,
    ENDED
  }

  private final LeaseClient client;
  private final LeaseState state;
  private final LeaseSettings settings;
  private final long validityNanos;
  private final List<Caller> callers = new ArrayList<>();

  /** Releases that will undo this acquire. */
  private final List<CompletableFuture<Void>> releases = new ArrayList<>();

  /** Deferred calls: the first acquire after one of the {@link #releases}, and all later calls. */
  private final List<Runnable> deferredCalls = new ArrayList<>();

  private Phase phase = Phase.IN_FLIGHT;
  private boolean released;
  private int attemptsLeft;
  private long acquisitionId;

  private Timer.Cancellable request = () -> {};
  private Timer.Cancellable pause = () -> {};

  AcquireOperation(LeaseClient client, LeaseState state, LeaseSettings settings) {
    this.client = client;
    this.state = state;
    this.settings = settings;
    this.validityNanos = Trust.nanosOf(settings);
    this.attemptsLeft = settings.acquireRetries();
  }

  /** One call of acquire. */
  private final class Caller {

    private final CompletableFuture<Boolean> result;
    private final long waitsUntilNanos;
    private final boolean waits;
    private Timer.@Nullable Cancellable waitEnd;

    Caller(CompletableFuture<Boolean> result, Duration maxWait) {
      this.result = result;
      this.waits = !maxWait.isZero();
      this.waitsUntilNanos = client.nanos() + saturatedNanos(maxWait);
    }

    void startWait() {
      long leftNanos = waitsUntilNanos - client.nanos();
      if (leftNanos <= 0) {
        endWait(this);
      } else if (waitEnd == null) {
        waitEnd = client.schedule(Duration.ofNanos(leftNanos), () -> endWait(this));
      }
    }

    void stopWait() {
      if (waitEnd != null) {
        waitEnd.cancel();
      }
    }
  }

  /** Returns whether a release will undo this acquire, so later acquires must be deferred. */
  boolean isBeingUndone() {
    return released || !releases.isEmpty();
  }

  /** Returns whether any call is deferred until this operation ends. */
  boolean hasDeferredCalls() {
    return !deferredCalls.isEmpty();
  }

  /** Defers a call until this operation has ended and its releases are sent. */
  void defer(Runnable call) {
    deferredCalls.add(call);
  }

  /** Adds a call. */
  void join(CompletableFuture<Boolean> result, Duration maxWait) {
    Caller caller = new Caller(result, maxWait);
    callers.add(caller);
    if (phase == Phase.QUEUED) {
      startWaits();
    } else if (phase == Phase.PAUSING && caller.waits) {
      pause.cancel();
      ask();
    }
  }

  /** Removes a caller that completed its own stage. Withdraws the acquire if it was the last. */
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  void forget(CompletableFuture<Boolean> result) {
    Optional<Caller> leaving =
        callers.stream().filter(caller -> caller.result == result).findFirst();
    if (leaving.isEmpty()) {
      return;
    }
    leaving.get().stopWait();
    callers.remove(leaving.get());
    if (callers.isEmpty()) {
      withdraw();
    }
  }

  private boolean hasWaiter() {
    return callers.stream().anyMatch(caller -> caller.waits);
  }

  /** Confirms the current grant if there is one, and otherwise requests the lease. */
  void begin(Optional<Grant> held) {
    if (held.isPresent()) {
      confirm(held.get());
    } else {
      ask();
    }
  }

  private void confirm(Grant held) {
    request =
        client.send(
            () -> client.store().rules().confirm(settings.name(), client.session(), held.token()),
            confirmed -> confirmed(held, confirmed),
            Duration.ofNanos(validityNanos),
            this::onNoResponse);
  }

  private void confirmed(Grant held, boolean confirmed) {
    state.checkDeadline();
    if (confirmed && (released || state.has(held))) {
      succeed(held);
    } else if (released || !releases.isEmpty()) {
      fail(unavailable("released while the acquire was in progress"));
    } else {
      ask();
    }
  }

  private void ask() {
    phase = Phase.IN_FLIGHT;
    attemptsLeft--;
    acquisitionId = client.nextAcquisitionId();
    Requester claim =
        new Requester(
            client.session(),
            settings.owner(),
            settings.ttl().toNanos(),
            acquisitionId,
            settings.value());
    boolean queued = hasWaiter();
    request =
        client.send(
            () ->
                client.store().rules().acquire(settings.name(), claim, queued, settings.reclaim()),
            this::onResponse,
            Duration.ofNanos(validityNanos),
            this::onNoResponse);
  }

  private void onNoResponse() {
    fail(indeterminate("timed out waiting for the store"));
  }

  private void onResponse(StoreReply reply) {
    switch (reply) {
      case StoreReply.Granted granted -> granted(granted.token());
      case StoreReply.Queued _ -> queued();
      case StoreReply.HeldByOther _ -> heldByOther();
      case StoreReply.Refused refused -> fail(unavailable(refused.reason()));
    }
  }

  private void granted(long token) {
    Grant granted = state.granted(token, settings);
    if (granted == null) {
      fail(indeterminate("the grant arrived after its local deadline; releasing it"));
    } else {
      succeed(granted);
    }
  }

  private void queued() {
    phase = Phase.QUEUED;
    client.renewal().include(settings);
    if (releases.isEmpty()) {
      startWaits();
    } else {
      withdraw();
    }
  }

  private void heldByOther() {
    if (!releases.isEmpty() || (attemptsLeft <= 0 && !hasWaiter())) {
      finish().refused();
      runDeferredCalls();
    } else if (hasWaiter()) {
      ask();
    } else {
      phase = Phase.PAUSING;
      pause = client.schedule(settings.acquireRetryDelay(), this::ask);
    }
  }

  private void startWaits() {
    List.copyOf(callers).forEach(Caller::startWait);
  }

  /** Times out one caller. The last caller also leaves the queue. */
  private void endWait(Caller caller) {
    if (callers.size() == 1 && callers.contains(caller)) {
      withdraw();
    } else if (callers.remove(caller)) {
      client.later(() -> caller.result.complete(false));
    }
  }

  /**
   * Handles a hand-over from the queue.
   *
   * @return false if the grant is not for this operation
   */
  boolean onGranted(long itsAcquisitionId, long token) {
    if (phase != Phase.QUEUED || acquisitionId != itsAcquisitionId) {
      return false;
    }
    granted(token);
    return true;
  }

  void onSkipped(long itsAcquisitionId) {
    if (phase == Phase.QUEUED && acquisitionId == itsAcquisitionId) {
      fail(unavailable("removed from the queue because the session was not renewed in time"));
    }
  }

  /** Fails a queued acquire once any grant would already be past its local deadline. */
  void checkDeadline() {
    if (phase == Phase.QUEUED && client.renewal().isPastDeadline(validityNanos)) {
      fail(indeterminate("lost contact with the store while waiting in the queue"));
    }
  }

  Optional<LeaseSettings> settingsInForce() {
    return phase == Phase.QUEUED ? Optional.of(settings) : Optional.empty();
  }

  /** Records that the grant being confirmed has been released. */
  void releasedMeanwhile() {
    released = true;
  }

  /** Undoes the acquire: immediately if it is waiting, otherwise after the pending response. */
  void undo(CompletableFuture<Void> done) {
    releases.add(done);
    if (phase != Phase.IN_FLIGHT) {
      withdraw();
    }
  }

  private void succeed(Grant granted) {
    AcquireCallers pending = finish();
    pending.granted(
        granted.recipients(), () -> client.store().run(() -> state.releaseIfAbandoned(granted)));
    if (!pending.releases().isEmpty()) {
      state.release(granted, pending.releases());
    }
    runDeferredCalls();
  }

  private void runDeferredCalls() {
    List<Runnable> calls = List.copyOf(deferredCalls);
    deferredCalls.clear();
    calls.forEach(Runnable::run);
  }

  /** Withdraws the request, then completes the callers with false. */
  private void withdraw() {
    boolean queued = phase == Phase.QUEUED;
    AcquireCallers pending = finish();
    if (queued) {
      leaveQueue(pending);
    } else {
      pending.refused();
    }
    runDeferredCalls();
  }

  private void leaveQueue(AcquireCallers pending) {
    Timer.Cancellable unusedWithdrawal =
        client.send(
            () -> {
              client.store().rules().leave(settings.name(), client.session(), acquisitionId);
              return true;
            },
            _ -> pending.refused(),
            null,
            () -> pending.failed(closedMeanwhile()));
    if (!pending.isCompleted()) {
      // Only the callers time out. The withdrawal stays pending, so that the store still removes
      // the queue entry.
      Timer.Cancellable unusedLimit =
          client.schedule(
              Duration.ofNanos(validityNanos),
              () -> pending.failed(indeterminate("timed out waiting for the store")));
    }
  }

  /** Fails the callers. Any queue entry is removed once the store is reachable. */
  private void fail(LeaseException why) {
    boolean queued = phase == Phase.QUEUED;
    AcquireCallers pending = finish();
    pending.failed(why);
    if (queued) {
      leaveQueue(pending);
    }
    runDeferredCalls();
  }

  /** Called when the provider closes. */
  void close() {
    fail(closedMeanwhile());
  }

  private AcquireCallers finish() {
    phase = Phase.ENDED;
    request.cancel();
    pause.cancel();
    callers.forEach(Caller::stopWait);
    AcquireCallers pending =
        new AcquireCallers(
            client, callers.stream().map(caller -> caller.result).toList(), releases);
    callers.clear();
    releases.clear();
    state.attemptEnded(this);
    return pending;
  }

  private LeaseException indeterminate(String why) {
    return new LeaseIndeterminateException("lease " + settings.name() + ": " + why);
  }

  private LeaseException unavailable(String why) {
    return new LeaseUnavailableException("lease " + settings.name() + ": " + why);
  }

  private LeaseException closedMeanwhile() {
    return unavailable("the provider was closed before the operation completed");
  }

  private static long saturatedNanos(Duration duration) {
    long centuryNanos = Duration.ofDays(36_500).toNanos();
    return duration.compareTo(Duration.ofDays(36_500)) > 0 ? centuryNanos : duration.toNanos();
  }
}
