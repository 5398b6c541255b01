package io.leasehold.pekko;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.GrantFuture;
import io.leasehold.internal.provider.TimedOwner;
import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link Lease} to Pekko's interface. Pekko instantiates it by reflection, sometimes
 * twice, and caches one per name, owner and configuration path, so nothing is sent before the first
 * acquire. Thread-safe. Stages complete on the provider's callback executor or, on timeout, on the
 * JDK's timer thread.
 */
final class PekkoLease extends org.apache.pekko.coordination.lease.javadsl.Lease {

  private final LeaseSettings pekko;
  private final PekkoSettings settings;
  private final SystemLeases system;
  private final ExtendedActorSystem actors;
  private final Optional<ResolverLease> resolver;

  /**
   * Takes the place of {@link #lease} for the resolver, if the store has timed leases. {@link
   * #checkLease} is then false, so that each decision acquires the lease for a full {@code
   * release-after}.
   */
  private final Optional<TimedLease> decisions;

  private final Lease lease;
  private final LossCallbacks losses;
  private volatile CompletionStage<Boolean> lastRelease = CompletableFuture.completedStage(true);

  /** Completes when the last release has been passed to the provider. */
  private volatile CompletionStage<?> releaseSent = CompletableFuture.completedStage(true);

  /** Pekko's LeaseProvider requires this signature. */
  PekkoLease(LeaseSettings pekko, ExtendedActorSystem system) {
    this.pekko = pekko;
    this.settings = PekkoSettings.of(pekko, system.settings().config());
    this.system = SystemLeases.of(system);
    this.actors = system;
    this.resolver = ResolverLease.named(pekko.leaseName(), system);
    this.decisions =
        resolver.isEmpty()
            ? Optional.empty()
            : this.system.timedLease(pekko.leaseName(), TimedOwner.ofResolver(pekko.ownerName()));
    this.lease =
        this.system.lease(
            resolver.isPresent()
                ? resolver.get().adjust(settings.lease(), system.uid())
                : settings.lease());
    lease.expireOnClose();
    this.losses = new LossCallbacks(lease, system.log());
  }

  @Override
  public LeaseSettings getSettings() {
    return pekko;
  }

  /** Like {@link #acquire(Consumer)}, but keeps any callback of the current grant. */
  @Override
  public CompletionStage<Boolean> acquire() {
    return acquireHolding((_, _) -> lease.checkAlive());
  }

  /**
   * Acquires the lease, or confirms that it is held.
   *
   * @param leaseLostCallback called once with the reason if this grant is lost, never before the
   *     stage completes or after a release. Replaces an earlier callback for the same grant
   * @return true if held; false if another owner has the lease or it was lost before completion.
   *     Fails with {@link LeaseTimeoutException} if the outcome is unknown, in which case any grant
   *     is released, or with another {@link LeaseException} if the request had no effect
   */
  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLostCallback) {
    system.singletons().beforeAcquire(pekko);
    losses.open();
    return acquireHolding((result, delivered) -> losses.put(leaseLostCallback, result, delivered));
  }

  /**
   * @param holds tests whether a grant is still valid; receives the returned stage, and one that
   *     completes after that stage's dependent actions
   */
  private CompletionStage<Boolean> acquireHolding(
      BiPredicate<CompletionStage<?>, CompletionStage<?>> holds) {
    if (!releaseSent.toCompletableFuture().isDone()) {
      // Report the lease as not acquired: the previous singleton is still stopping, and its release
      // would undo this acquire.
      return completedFuture(false);
    }
    system.use(this);
    GrantFuture<Boolean> outcome = new GrantFuture<>();
    CompletableFuture<Void> resultDelivered = new CompletableFuture<>();
    boolean timed = decisions.isPresent() && !lease.checkAlive();
    // The timeout completes the acquire's own future, which withdraws the request.
    CompletableFuture<Boolean> acquired =
        withTimeout(
            timed
                ? resolver.orElseThrow().decide(decisions.get(), lease)
                : lease.acquire(settings.acquireWait()).toCompletableFuture());
    CompletableFuture<Boolean> unusedAnswered =
        acquired.whenComplete((granted, failure) -> {
          if (failure != null) {
            outcome.completeExceptionally(toPekkoException("acquire", failure));
          } else {
            outcome.complete(granted && (timed || holds.test(outcome, resultDelivered)));
          }
          resultDelivered.complete(null);
        });
    outcome.whenEnded(() -> acquired.cancel(false));
    return outcome;
  }

  /**
   * Releases the lease. A cluster singleton's lease is released only once the singleton has
   * stopped.
   *
   * @return always true, even if the lease was not held. Fails with {@link LeaseTimeoutException}
   *     if the outcome is unknown, in which case the release is retried in the background
   */
  @Override
  public CompletionStage<Boolean> release() {
    losses.clear();
    CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    lastRelease = outcome;
    if (lease.checkAlive()) {
      CompletableFuture<?> stopped =
          SingletonWatcher.whenStopped(system.singletons().under(pekko), actors);
      if (!stopped.isDone()) {
        releaseSent = stopped.thenRun(() -> sendRelease(outcome));
        return outcome;
      }
    }
    sendRelease(outcome);
    return outcome;
  }

  private void sendRelease(CompletableFuture<Boolean> outcome) {
    CompletableFuture<Boolean> unusedAnswered =
        withTimeout(lease.release().thenApply(_ -> true).toCompletableFuture())
            .whenComplete((released, failure) -> {
              if (failure != null) {
                outcome.completeExceptionally(toPekkoException("release", failure));
              } else {
                outcome.complete(released);
              }
            });
  }

  /** Returns whether the lease is held and valid. Local and non-blocking. */
  @Override
  public boolean checkLease() {
    return lease.checkAlive();
  }

  /** Returns the latest release, or a completed stage if there was none. */
  CompletionStage<Boolean> lastRelease() {
    return lastRelease;
  }

  /** Whether actors may be working under this lease. */
  boolean guardsActors() {
    return resolver.isEmpty() && lease.checkAlive();
  }

  /** Called when the actor system has terminated. */
  void end() {
    losses.close();
    if (resolver.isPresent() && lease.checkAlive()) {
      resolver.get().releaseLater(lease);
    } else {
      CompletionStage<Void> unusedGoesOn = lease.release();
    }
  }

  private CompletableFuture<Boolean> withTimeout(CompletableFuture<Boolean> operation) {
    return operation.orTimeout(settings.operationTimeout().toNanos(), TimeUnit.NANOSECONDS);
  }

  private Throwable toPekkoException(String operation, Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    if (cause instanceof LeaseUnavailableException) {
      return new LeaseException(message(operation, cause.getMessage())).initCause(cause);
    }
    if (cause instanceof LeaseIndeterminateException) {
      return new LeaseTimeoutException(message(operation, cause.getMessage())).initCause(cause);
    }
    if (cause instanceof TimeoutException) {
      Duration limit = settings.operationTimeout();
      return new LeaseTimeoutException(
              message(
                  operation,
                  "no response within the lease-operation-timeout of " + DurationText.of(limit)))
          .initCause(cause);
    }
    return cause;
  }

  private String message(String operation, @Nullable String what) {
    return "%s of lease '%s' by '%s': %s"
        .formatted(operation, pekko.leaseName(), pekko.ownerName(), what);
  }
}
