package io.leasehold.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.provider.WaitMeters;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a recipe. It has its own owner and one deadline, and tracks every lease that the
 * recipe requests, so that a timeout, failure or cancellation at any step releases them all.
 * Thread-safe; no lock is held while calling the provider or completing a stage.
 *
 * @param <T> the type of the result
 */
final class Acquisition<T extends HeldLease> {

  /** Longer waits have no deadline, which prevents overflow in timers. */
  private static final Duration ENDLESS = Duration.ofDays(36_500);

  /** The longest that {@link #deliver} waits for a watch event before it uses the timer. */
  private static final Duration DELIVERY_MAX = Duration.ofMillis(100);

  /** A step that fails later than this has timed out, or has waited at a busy member. */
  private static final Duration SLOW = Duration.ofSeconds(1);

  /** Limits {@link #retrying}, so that a waiter that cannot proceed does not block the queue. */
  private static final int ATTEMPTS_MAX = 5;

  private final Contender contender;
  private final Timer timer;
  private final LeaseSettings settings;
  private final String subject;
  private final Function<LocalHolds, Optional<String>> localConflict;
  private final Duration maxWait;
  private final HeldFuture<T> result = new HeldFuture<>();
  private volatile Timer.Cancellable deadline = () -> {};

  /** The leases that are held or awaited, newest first. Guarded by this, like the next fields. */
  private final Deque<Lease> requested = new ArrayDeque<>();

  private final List<CompletableFuture<?>> releases = new ArrayList<>();
  private boolean ended;

  /** Completes after {@link #ended} is set, and before the user's callbacks on the result run. */
  private final CompletableFuture<Void> decided = new CompletableFuture<>();

  private final List<Thread> sharedThreads = new CopyOnWriteArrayList<>();

  private Acquisition(
      Contender contender,
      String subject,
      Function<LocalHolds, Optional<String>> localConflict,
      Duration maxWait) {
    this.contender = contender;
    this.timer = contender.timerOfCall();
    this.settings = contender.newCaller();
    this.subject = subject;
    this.localConflict = localConflict;
    this.maxWait = maxWait;
  }

  /**
   * Runs a recipe. Completing the returned future, as by cancelling it, withdraws the call.
   *
   * @param subject names the requested resource at the start of error messages
   * @param localConflict finds a lease of this process that the call competes for, to name it in a
   *     timeout
   * @param recipe the steps, of which the last is {@link #keep}
   */
  static <T extends HeldLease> CompletableFuture<T> start(
      Contender contender,
      String subject,
      Function<LocalHolds, Optional<String>> localConflict,
      Duration maxWait,
      Function<Acquisition<T>, CompletionStage<T>> recipe) {
    Arguments.check("maxWait", LeaseLimits.faultInMaxWait(maxWait));
    return new Acquisition<T>(contender, subject, localConflict, maxWait).run(recipe);
  }

  /** Starts an acquisition and blocks until it ends. An interrupt withdraws it. */
  static <T extends HeldLease> T await(Supplier<CompletionStage<T>> start)
      throws InterruptedException, TimeoutException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    CompletableFuture<T> future = start.get().toCompletableFuture();
    try {
      T held = future.get();
      held.grants().forEach(grant -> Lockable.reportLocked(grant.lease()));
      return held;
    } catch (InterruptedException interrupted) {
      future.cancel(false);
      // Release a grant that arrived before the cancellation.
      var _ = future.thenAccept(HeldLease::release);
      throw interrupted;
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause();
      if (cause instanceof TimeoutException) {
        // Throw a new exception, so that it has the caller's stack trace.
        throw new TimeoutException(cause.getMessage());
      }
      throw cause instanceof RuntimeException known ? known : new CompletionException(cause);
    }
  }

  private CompletableFuture<T> run(Function<Acquisition<T>, CompletionStage<T>> recipe) {
    // A call with a zero wait needs no deadline: the provider's request timeout limits it.
    if (waits() && maxWait.compareTo(ENDLESS) < 0) {
      deadline = timer.schedule(maxWait, () -> fail(timeout()));
    }
    result.whenEnded(() -> fail(new CancellationException()));
    var unusedSteps =
        completedFuture(this)
            .thenCompose(recipe)
            .thenAccept(held -> deliver(() -> succeed(held)))
            .exceptionallyCompose(failure -> stepFailed(Futures.unwrap(failure)));
    return result;
  }

  synchronized boolean hasEnded() {
    return ended;
  }

  /** Returns whether this call may queue. */
  boolean waits() {
    return !maxWait.isZero();
  }

  /** Returns a handle for a lease that may become the result, and so has the user's value. */
  Lease lease(String name) {
    return handle(settings.withName(name));
  }

  /** Returns a handle for a lease that only orders callers, and so lacks the user's value. */
  Lease gate(String name) {
    return handle(settings.withName(name).withValue(""));
  }

  /** Like {@link #gate}, for a lease that the meters omit, because no work runs under it. */
  Lease ticket(String name) {
    Lease ticket = gate(name);
    WaitMeters.of(ticket).exclude();
    return ticket;
  }

  /** Returns this call's settings, from which those for {@link #handle} are derived. */
  LeaseSettings settings() {
    return settings;
  }

  /**
   * Returns a handle that a closing provider releases, so that a waiter does not block the queue.
   * No work runs under a lease until {@link HeldLease} has taken it over, which undoes that.
   */
  Lease handle(LeaseSettings named) {
    try {
      Lease lease = contender.provider().lease(named);
      lease.releaseOnClose();
      return lease;
    } catch (IllegalStateException closed) {
      throw new LeaseUnavailableException(
          subject + " was not acquired: " + closed.getMessage(), closed);
    }
  }

  /** Acquires a lease, waiting if this call may. Fails with the call's timeout if it is refused. */
  CompletionStage<Lease> take(Lease lease) {
    return taken(lease, request(lease, leaseWait()));
  }

  /** Like {@link #take}, with {@linkplain #retrying retries}. */
  CompletionStage<Lease> takeRetrying(Lease lease, BooleanSupplier keepsOrder) {
    return taken(lease, retrying(keepsOrder, () -> request(lease, leaseWait())));
  }

  private CompletionStage<Lease> taken(Lease lease, CompletionStage<Boolean> response) {
    return failEarly(lease, response)
        .thenCompose(granted -> granted ? completedFuture(lease) : failedFuture(timeout()));
  }

  /**
   * Runs a waiter's step, and repeats it after a {@link #SLOW} failure. A plain lease's waiter
   * needs no further request, so a load peak should not end this wait either. An immediate failure,
   * as from a limit or a closed provider, is final.
   *
   * @param keepsOrder whether the call still has the place that entitles it to the step
   */
  <R> CompletionStage<R> retrying(BooleanSupplier keepsOrder, Supplier<CompletionStage<R>> step) {
    return waits() ? attempt(ATTEMPTS_MAX, keepsOrder, step) : step.get();
  }

  private <R> CompletionStage<R> attempt(
      int left, BooleanSupplier keepsOrder, Supplier<CompletionStage<R>> step) {
    CompletionStage<R> response = step.get();
    AtomicBoolean slow = new AtomicBoolean();
    Timer.Cancellable stopwatch = timer.schedule(SLOW, () -> slow.set(true));
    return response
        .whenComplete((_, _) -> stopwatch.cancel())
        .exceptionallyCompose(failure ->
            left > 1 && slow.get() && !hasEnded() && keepsOrder.getAsBoolean()
                ? attempt(left - 1, keepsOrder, step)
                : failedFuture(failure));
  }

  /** Returns the wait for one lease. The call's own deadline ends it. */
  Duration leaseWait() {
    return waits() ? ENDLESS : Duration.ZERO;
  }

  /** Makes one attempt to acquire a lease, without queueing. */
  CompletionStage<Boolean> tryTake(Lease lease) {
    return failEarly(lease, request(lease, Duration.ZERO));
  }

  private CompletionStage<Boolean> request(Lease lease, Duration wait) {
    return hasEnded()
        ? failedFuture(new CancellationException())
        : register(lease, lease.acquire(wait));
  }

  /** Makes an acquire that has just been started part of this call. */
  CompletionStage<Boolean> track(Lease lease, CompletionStage<Boolean> response) {
    return failEarly(lease, register(lease, response));
  }

  /** Makes a failed request fail the call without waiting for its other pending requests. */
  private CompletionStage<Boolean> failEarly(Lease lease, CompletionStage<Boolean> response) {
    return response.whenComplete((_, failure) -> {
      if (failure != null && isRequested(lease)) {
        fail(Futures.unwrap(failure));
      }
    });
  }

  private CompletionStage<Boolean> register(Lease lease, CompletionStage<Boolean> response) {
    boolean endedMeanwhile;
    synchronized (this) {
      endedMeanwhile = ended;
      requested.remove(lease); // of an earlier attempt
      requested.push(lease);
    }
    if (endedMeanwhile) {
      var _ = release(lease);
    }
    return response.whenComplete((granted, failure) -> {
      if (failure == null && !granted) {
        // Stop tracking the rejected request, since releasing it during cleanup could undo a
        // later grant of the same name.
        forget(lease);
      }
    });
  }

  private synchronized boolean forget(Lease lease) {
    return requested.remove(lease);
  }

  private synchronized boolean isRequested(Lease lease) {
    return requested.contains(lease);
  }

  /**
   * Releases a lease or withdraws its request. The stage never fails, because the provider retries
   * an unconfirmed release.
   */
  private CompletableFuture<?> release(Lease lease) {
    forget(lease);
    CompletableFuture<?> done = lease.release().exceptionally(_ -> null).toCompletableFuture();
    synchronized (this) {
      releases.removeIf(CompletableFuture::isDone);
      releases.add(done);
    }
    return done;
  }

  /** Like {@link #release}, but {@link #keep} does not wait for the response. */
  void discard(Lease lease) {
    if (forget(lease)) {
      var _ = lease.release();
    }
  }

  /** Runs steps beside the recipe's main stage. Their failure fails the call. */
  void inBackground(Supplier<CompletionStage<?>> steps) {
    var _ =
        completedFuture(null)
            .thenCompose(_ -> steps.get())
            .whenComplete((_, failure) -> {
              // Ignore timeouts: they come from requests that this call has withdrawn.
              if (failure != null && !(Futures.unwrap(failure) instanceof TimeoutException)) {
                fail(Futures.unwrap(failure));
              }
            });
  }

  /**
   * Returns a future for the end of one phase of the recipe. The recipe completes it; it also
   * completes when the call ends.
   */
  CompletableFuture<Void> newPhase() {
    return decided.copy();
  }

  /**
   * Starts a phase in which the call holds a lease and waits for events. Losing the lease also ends
   * the phase.
   */
  CompletableFuture<Void> newPhaseHolding(Lease lease) {
    CompletableFuture<Void> phase = newPhase();
    Subscription loss = lease.onLost(_ -> phase.complete(null));
    Subscription close = contender.provider().beforeClose(() -> failOnceClosed(lease, phase));
    var _ = phase.thenRun(loss::close).thenRun(close::close);
    if (!lease.checkAlive()) {
      phase.complete(null);
    }
    return phase;
  }

  /**
   * Makes the call fail once the provider has closed. Closing ends watches silently but fails
   * queued acquires, so this method queues an acquire behind the call's own lease. Failing as soon
   * as the close begins would be too early: work that is still stopping may need the grant.
   */
  private CompletionStage<?> failOnceClosed(Lease held, CompletableFuture<Void> phase) {
    inBackground(() -> {
      Lease waiter = handle(contender.newCaller().withName(held.settings().name()).withValue(""));
      var _ = take(waiter);
      return phase.thenRun(() -> discard(waiter));
    });
    return completedFuture(null);
  }

  /**
   * Runs a step on the current thread, and marks that thread as shared with other calls. {@link
   * #deliver} then runs the user's callbacks, which may block, on another thread.
   */
  void onSharedThread(Runnable step) {
    sharedThreads.add(Thread.currentThread());
    try {
      step.run();
    } finally {
      sharedThreads.remove(Thread.currentThread());
    }
  }

  /**
   * Completes the result. On a {@linkplain #onSharedThread shared thread}, it instead opens a watch
   * and completes the result in the first event, which moves the user's callbacks to the provider's
   * callback executor.
   */
  private void deliver(Runnable completion) {
    if (!sharedThreads.contains(Thread.currentThread())) {
      completion.run();
      return;
    }
    LeaseProvider provider = contender.provider();
    CompletableFuture<Void> due = new CompletableFuture<>();
    var unusedCompletion = due.thenRun(completion);
    Timer.Cancellable fallback = timer.schedule(DELIVERY_MAX, () -> due.complete(null));
    Subscription watch = provider.inspector().watch(settings.name(), _ -> due.complete(null));
    var unusedCleanUp = due.thenRun(fallback::cancel).thenRun(watch::close);
  }

  /**
   * Releases all other leases and then creates the result. Waiting for the releases keeps them from
   * obstructing the caller's next acquire.
   */
  CompletionStage<T> keep(List<Lease> kept, Supplier<T> creator) {
    return releaseAllExcept(kept).thenApply(_ -> creator.get());
  }

  private CompletableFuture<Void> releaseAllExcept(List<Lease> kept) {
    List<Lease> others;
    synchronized (this) {
      others = requested.stream().filter(lease -> !kept.contains(lease)).toList();
    }
    for (Lease lease : others) {
      var _ = release(lease);
    }
    synchronized (this) {
      return CompletableFuture.allOf(releases.toArray(CompletableFuture<?>[]::new));
    }
  }

  /** Returns the failure of a call that has lost a lease on which it depends. */
  LeaseUnavailableException lost(Lease lease) {
    String name = Quoted.text(lease.settings().name());
    return unavailable("lease " + name + " was lost in the meantime", null);
  }

  LeaseUnavailableException unavailable(String because, @Nullable Throwable cause) {
    return new LeaseUnavailableException(
        "%s was not acquired, because %s; try again".formatted(subject, because), cause);
  }

  /** Returns the failure of a call whose wait is over. */
  TimeoutException timeout() {
    return timeout(subject, maxWait, localConflict.apply(LocalHolds.of(contender.provider())));
  }

  static TimeoutException timeout(String subject, Duration maxWait, Optional<String> heldLocally) {
    String message = subject + " was not acquired within " + DurationText.of(maxWait);
    if (heldLocally.isPresent()) {
      message +=
          ": this process holds lease "
              + Quoted.text(heldLocally.get())
              + ". Scopes and permits are not reentrant; if the calls are nested, use the outer one";
    }
    return new TimeoutException(message);
  }

  private void succeed(T held) {
    Optional<HeldLease.Grant> lost = held.firstLost();
    if (lost.isPresent()) {
      var _ = held.release();
      fail(lost(lost.get().lease()));
    } else if (!end()) {
      var _ = held.release();
    } else {
      // Release any lease that a background step has requested since keep() ran.
      var unusedLate =
          releaseAllExcept(held.grants().stream().map(HeldLease.Grant::lease).toList());
      LocalHolds.of(contender.provider()).add(held);
      if (!result.complete(held)) {
        var _ = held.release();
      }
    }
  }

  /**
   * Fails the call. After a {@link TimeoutException}, which here means that the store responded
   * without a grant, it first waits until the call's other leases are released.
   */
  private CompletionStage<Void> stepFailed(Throwable failure) {
    CompletableFuture<Void> released =
        failure instanceof TimeoutException ? releaseAllExcept(List.of()) : completedFuture(null);
    return released.thenRun(() -> fail(failure));
  }

  void fail(Throwable failure) {
    if (end()) {
      var _ = releaseAllExcept(List.of());
      deliver(() -> result.completeExceptionally(failure));
    }
  }

  /** Returns true for the first caller only, which decides the outcome. */
  private boolean end() {
    synchronized (this) {
      if (ended) {
        return false;
      }
      ended = true;
    }
    deadline.cancel();
    decided.complete(null);
    return true;
  }
}
