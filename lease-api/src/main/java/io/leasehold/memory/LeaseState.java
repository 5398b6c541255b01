package io.leasehold.memory;

import io.leasehold.Checkpoint;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.GrantFuture;
import io.leasehold.internal.provider.LossMessages;
import io.leasehold.internal.provider.Registration;
import io.leasehold.internal.provider.SharedHold;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client's state for one lease name and owner. The {@link SharedHold} methods are thread-safe;
 * the others require the store's lock unless marked otherwise.
 */
final class LeaseState extends SharedHold {

  private final LeaseClient client;
  private final String name;
  private final String owner;
  private final List<Registration> handlers = new ArrayList<>();

  private volatile @Nullable Grant grant;
  private volatile boolean releasesOnClose;
  private @Nullable AcquireOperation attempt;
  private @Nullable ReleaseOperation release;

  LeaseState(LeaseClient client, String name, String owner) {
    this.client = client;
    this.name = name;
    this.owner = owner;
  }

  @Override
  protected Object client() {
    return client;
  }

  @Override
  protected boolean matches(LeaseSettings settings) {
    return name.equals(settings.name()) && owner.equals(settings.owner());
  }

  @Override
  public boolean isAlive() {
    return aliveGrant() != null;
  }

  /** Returns the grant if it is valid. Thread-safe. */
  @Nullable Grant aliveGrant() {
    Grant seen = grant;
    if (seen == null || !seen.isValid(client.renewal())) {
      return null;
    }
    // A loss clears the grant before an acknowledgement extends the deadline. Reading the grant
    // again keeps a lost grant from being checked against the new deadline.
    return grant == seen ? seen : null;
  }

  @Override
  public Duration remaining() {
    Grant alive = aliveGrant();
    if (alive == null) {
      return Duration.ZERO;
    }
    long nanos = client.renewal().deadlineNanos(alive.validityNanos()) - client.nanos();
    return Duration.ofNanos(Math.max(0, nanos));
  }

  @Override
  public OptionalLong token() {
    Grant alive = aliveGrant();
    return alive == null ? OptionalLong.empty() : OptionalLong.of(alive.token());
  }

  @Override
  public CompletableFuture<Boolean> acquire(LeaseSettings settings, Duration maxWait) {
    GrantFuture<Boolean> result = new GrantFuture<>();
    result.whenEnded(() -> client.store().run(() -> forget(result)));
    client.store().run(() -> acquire(settings, maxWait, result));
    return result;
  }

  @Override
  public CompletableFuture<Void> release() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    client.store().run(() -> release(released));
    return released;
  }

  @Override
  public Subscription onLost(Consumer<LeaseLost> handler) {
    Registration registration =
        new Registration(
            handler, client::later, closed -> client.store().run(() -> forget(closed)));
    client
        .store()
        .run(() -> {
          handlers.add(registration);
          updateUse();
        });
    return registration;
  }

  @Override
  public Checkpoint checkpoint(long fencingToken) {
    return new MemoryCheckpoint(client, this, name, fencingToken);
  }

  @Override
  public void setReleasesOnClose(boolean releases) {
    releasesOnClose = releases;
  }

  private void acquire(
      LeaseSettings settings, Duration maxWait, CompletableFuture<Boolean> result) {
    if (result.isDone()) {
      return;
    }
    Optional<LeaseUnavailableException> refusal = client.refusal();
    if (refusal.isPresent()) {
      client.later(() -> result.completeExceptionally(refusal.get()));
      return;
    }
    checkDeadline();
    if (attempt != null && attempt.isBeingUndone()) {
      attempt.defer(() -> acquire(settings, maxWait, result));
      return;
    }
    if (attempt != null) {
      attempt.join(result, maxWait);
      return;
    }
    AcquireOperation started = new AcquireOperation(client, this, settings);
    attempt = started;
    updateUse();
    started.join(result, maxWait);
    started.begin(Optional.ofNullable(grant));
  }

  private void forget(Registration registration) {
    handlers.remove(registration);
    updateUse();
  }

  /** Removes a caller that completed its own stage, by cancellation or timeout. */
  private void forget(CompletableFuture<Boolean> result) {
    if (attempt != null) {
      attempt.forget(result);
    }
  }

  /** Called when an acquire ends, with any outcome. */
  void attemptEnded(AcquireOperation ended) {
    if (attempt == ended) {
      attempt = null;
      updateUse();
    }
  }

  /**
   * Installs a grant, or releases it if its local deadline has already passed.
   *
   * @return the grant, or null if it arrived too late
   */
  @Nullable Grant granted(long token, LeaseSettings settings) {
    Grant granted = new Grant(token, settings);
    if (!granted.isValid(client.renewal())) {
      client.releaseInBackground(name, token);
      return null;
    }
    grant = granted;
    updateUse();
    client.renewal().include(settings);
    return granted;
  }

  boolean has(Grant held) {
    return grant == held;
  }

  /** Releases a grant whose callers all cancelled. An acquire that is confirming it starts over. */
  void releaseIfAbandoned(Grant undelivered) {
    if (grant == undelivered && undelivered.recipients().haveLeft()) {
      grant = null;
      updateUse();
      client.releaseInBackground(name, undelivered.token());
    }
  }

  private void release(CompletableFuture<Void> released) {
    checkDeadline();
    if (attempt != null && attempt.hasDeferredCalls()) {
      attempt.defer(() -> release(released));
      return;
    }
    Grant held = grant;
    if (held != null) {
      release(held, List.of(released));
      if (attempt != null) {
        attempt.releasedMeanwhile();
      }
    } else if (attempt != null) {
      attempt.undo(released);
    } else if (release != null) {
      release.waiting.add(released);
    } else {
      client.later(() -> released.complete(null));
    }
  }

  /** Releases a grant, first locally and then in the store. */
  void release(Grant given, List<CompletableFuture<Void>> released) {
    grant = null;
    send(given, released);
    updateUse();
  }

  /** Sends a release, which stays pending until the store responds. */
  private void send(Grant given, List<CompletableFuture<Void>> released) {
    ReleaseOperation sent = new ReleaseOperation(released);
    release = sent;
    Timer.Cancellable unusedWithdrawal =
        client.send(
            () -> {
              client.store().rules().release(name, client.session(), given.token());
              return true;
            },
            _ -> sent.end(Optional.empty()),
            null,
            () -> sent.end(Optional.of("the provider was closed before the operation completed")));
    if (release == sent) {
      sent.limit =
          client.schedule(
              given.settings().ttl(),
              () -> sent.end(Optional.of("the store did not confirm the release within the TTL")));
    }
  }

  /** A pending release and its callers. */
  private final class ReleaseOperation {

    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private Timer.@Nullable Cancellable limit;

    ReleaseOperation(List<CompletableFuture<Void>> first) {
      waiting.addAll(first);
    }

    void end(Optional<String> fault) {
      if (limit != null) {
        limit.cancel();
      }
      if (release == this) {
        release = null;
        updateUse();
      }
      for (CompletableFuture<Void> released : List.copyOf(waiting)) {
        client.later(() -> {
          if (fault.isPresent()) {
            released.completeExceptionally(
                new LeaseIndeterminateException("lease " + name + ": " + fault.get()));
          } else {
            released.complete(null);
          }
        });
      }
      waiting.clear();
    }
  }

  void onEvent(StoreEvent event) {
    switch (event.kind()) {
      case GRANTED -> onGranted(event);
      case SKIPPED -> {
        if (attempt != null) {
          attempt.onSkipped(event.claim().acquisitionId());
        }
      }
      case EXPIRED -> lose(event.token(), LeaseLost.Reason.EXPIRED, event.message());
      case TAKEN_OVER -> lose(event.token(), LeaseLost.Reason.TAKEN_OVER, event.message());
      case REVOKED -> {
        lose(event.token(), LeaseLost.Reason.REVOKED, event.message());
        // Acknowledge the revocation, so that the store need not wait for expiry.
        client.releaseInBackground(name, event.token());
      }
      case RELEASED -> {
        // Nothing to do: this client requested the release.
      }
    }
  }

  private void onGranted(StoreEvent event) {
    Grant held = grant;
    if (held != null && held.token() == event.token()) {
      return;
    }
    if (attempt == null || !attempt.onGranted(event.claim().acquisitionId(), event.token())) {
      client.releaseInBackground(name, event.token());
    }
  }

  /** Ends the grant or queued acquire if its local deadline has passed. */
  void checkDeadline() {
    Grant held = grant;
    if (held != null && !held.isValid(client.renewal())) {
      lose(
          held.token(),
          LeaseLost.Reason.UNREACHABLE,
          "no renewal was acknowledged before the local deadline");
      client.releaseInBackground(name, held.token());
    }
    if (attempt != null) {
      attempt.checkDeadline();
    }
  }

  private void lose(long token, LeaseLost.Reason reason, String message) {
    Grant held = grant;
    if (held == null || held.token() != token) {
      return;
    }
    grant = null;
    reportLoss(token, reason, message);
  }

  private void reportLoss(long token, LeaseLost.Reason reason, String message) {
    LeaseLost lost = new LeaseLost(name, owner, token, reason, message);
    List.copyOf(handlers).forEach(handler -> handler.tell(lost));
    updateUse();
  }

  /** Returns the settings of the grant or queued acquire that needs renewals, if any. */
  Optional<LeaseSettings> settingsInForce() {
    Grant held = grant;
    if (held != null) {
      return Optional.of(held.settings());
    }
    return attempt == null ? Optional.empty() : attempt.settingsInForce();
  }

  /** Ends the grant locally. Returns its token if the store must leave the lease to expire. */
  OptionalLong close(boolean reachable, boolean workStopped) {
    if (attempt != null) {
      attempt.close();
    }
    Grant held = grant;
    // End the grant first: a holder that calls expireOnClose() too late must not see it alive.
    grant = null;
    boolean releases = workStopped && releasesOnClose;
    if (held == null || (releases && reachable)) {
      return OptionalLong.empty();
    }
    reportLoss(
        held.token(),
        LeaseLost.Reason.CLOSED,
        releases
            ? "the provider was closed and could not reach the store to release it"
            : LossMessages.LEFT_TO_EXPIRE);
    return OptionalLong.of(held.token());
  }

  /** Discards the state after a simulated crash. */
  void discard() {
    grant = null;
    attempt = null;
    handlers.clear();
  }

  private void updateUse() {
    client
        .states()
        .setInUse(this, grant != null || attempt != null || release != null || !handlers.isEmpty());
  }
}
