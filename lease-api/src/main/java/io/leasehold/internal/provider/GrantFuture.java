package io.leasehold.internal.provider;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of a request for a grant. It cancels itself once the stages that were derived from it
 * have ended early, as by a timeout, because nothing would receive the grant. Thread-safe.
 *
 * <p>The JDK does not pass a cancellation upstream, but creates each derived stage through {@link
 * #newIncompleteFuture}. The request and those stages form a tree. Other dependents, such as a
 * blocked thread, a {@link #copy} or {@link CompletableFuture#allOf}, are known only by their
 * number, and keep the request.
 */
public class GrantFuture<T> extends CompletableFuture<T> {

  /** The root of the tree. */
  private final GrantFuture<?> request;

  private final List<GrantFuture<?>> derived = new CopyOnWriteArrayList<>();

  /** Counts the dependents that do not need the result. */
  private final AtomicInteger observers = new AtomicInteger();

  /**
   * Such a stage stays among the dependents of its pending source. One that a second source has
   * completed, as in {@link #applyToEither}, does not.
   */
  private volatile boolean endedDirectly;

  /** Creates a pending request. Its owner must withdraw it if this future is cancelled. */
  public GrantFuture() {
    request = this;
  }

  private GrantFuture(GrantFuture<?> request) {
    this.request = request;
  }

  /** Runs an action when this future completes. Unlike a derived stage, it keeps no request. */
  public final void whenEnded(Runnable action) {
    var _ = minimalCompletionStage().whenComplete((_, _) -> action.run());
    observers.incrementAndGet();
  }

  /** Returns whether a thread waits for this future without being one of its dependents. */
  protected boolean isAwaited() {
    return false;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    if (request.isDone()) {
      return new CompletableFuture<>();
    }
    GrantFuture<U> stage = new GrantFuture<>(request);
    stage.whenEnded(request::withdrawIfAbandoned);
    derived.add(stage);
    return stage;
  }

  /** Returns a dependent outside the tree, because the end of a copy must not affect its source. */
  @Override
  public final CompletableFuture<T> copy() {
    return minimalCompletionStage().toCompletableFuture();
  }

  /** Checks first, because a derived stage notifies its other dependents before its request. */
  @Override
  public boolean complete(@Nullable T value) {
    if (equals(request)) {
      withdrawIfAbandoned();
    }
    beforeDirectEnd();
    return super.complete(value);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    beforeDirectEnd();
    return super.completeExceptionally(failure);
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    beforeDirectEnd();
    return super.cancel(mayInterruptIfRunning);
  }

  @Override
  public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
    beforeDirectEnd();
    return super.completeAsync(supplier, executor);
  }

  private void beforeDirectEnd() {
    if (!isDone()) {
      endedDirectly = true;
    }
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    return onTimeout(new CompletableFuture<T>().orTimeout(timeout, unit));
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(@Nullable T value, long timeout, TimeUnit unit) {
    return onTimeout(new CompletableFuture<T>().completeOnTimeout(value, timeout, unit));
  }

  /** The JDK's timeout would derive a stage to cancel its timer, and so keep the request. */
  private CompletableFuture<T> onTimeout(CompletableFuture<T> timer) {
    whenEnded(() -> timer.complete(null));
    var _ =
        timer.handle(
            (value, timeout) -> timeout == null ? complete(value) : completeExceptionally(timeout));
    request.withdrawIfAbandoned();
    return this;
  }

  /** Cancels a pending request if no dependent needs it any longer. */
  protected final void withdrawIfAbandoned() {
    if (!isDone() && isAbandoned()) {
      cancel(false);
    }
  }

  private boolean isAbandoned() {
    if (isDone()) {
      return true;
    }
    boolean hasStages = false;
    int known = observers.get();
    for (GrantFuture<?> stage : derived) {
      if (!stage.isAbandoned()) {
        return false;
      }
      hasStages = true;
      if (!stage.isDone() || stage.endedDirectly) {
        known++;
      }
    }
    return hasStages && !isAwaited() && getNumberOfDependents() <= known;
  }
}
