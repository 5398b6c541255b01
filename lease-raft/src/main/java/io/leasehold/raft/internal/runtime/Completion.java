package io.leasehold.raft.internal.runtime;

import io.leasehold.internal.provider.GrantFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of an application call. Dependent stages may block, so they run on the callback
 * executor. A caller blocked in {@code get} or {@code join} is woken directly and completes the
 * future itself, which saves a thread switch.
 *
 * <p>The future's owner, which is the calling application, may cancel or complete it first.
 * Thread-safe.
 */
public final class Completion<T> extends GrantFuture<T> {

  private final Executor callbacks;
  private final Runnable whenAnswered;
  private final Runnable ifEndedByOwner;
  private final Measure<T> measure;
  private final boolean carriesGrant;

  /** Released once there is a result or the owner has completed the future. */
  private final CountDownLatch known = new CountDownLatch(1);

  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicReference<@Nullable Runnable> unpublished = new AtomicReference<>();

  /** Whether a blocked caller has been woken, and is about to take the result. */
  private volatile boolean wokeCaller;

  /**
   * Creates a pending future.
   *
   * @param whenAnswered runs on success, on the thread that supplies the result
   * @param ifEndedByOwner runs on the owner's thread if the owner completes the future
   * @param measure receives the outcome once
   */
  public Completion(
      Executor callbacks, Runnable whenAnswered, Runnable ifEndedByOwner, Measure<T> measure) {
    this(callbacks, whenAnswered, ifEndedByOwner, measure, false);
  }

  /**
   * Creates a pending future.
   *
   * @param carriesGrant whether ending all derived stages cancels it, as {@link GrantFuture} does
   */
  public Completion(
      Executor callbacks,
      Runnable whenAnswered,
      Runnable ifEndedByOwner,
      Measure<T> measure,
      boolean carriesGrant) {
    this.carriesGrant = carriesGrant;
    this.callbacks = callbacks;
    this.whenAnswered = whenAnswered;
    this.ifEndedByOwner = ifEndedByOwner;
    this.measure = measure;
  }

  /** Creates a pending future whose outcome the client does not track. */
  Completion(Executor callbacks) {
    this(callbacks, () -> {}, () -> {}, new Unmeasured<>());
  }

  /** For a call that no meter records. */
  public static final class Unmeasured<T> implements Measure<T> {
    @Override
    public void answered(@Nullable T value, @Nullable Throwable failure) {}

    @Override
    public void endedByOwner() {}
  }

  /** Receives a call's outcome on the completing thread. */
  public interface Measure<T> {

    /** The client supplied a result or a failure. */
    void answered(@Nullable T value, @Nullable Throwable failure);

    /** The owner completed the future first. */
    void endedByOwner();
  }

  /** Supplies the result, unless the future is already complete. */
  public void answer(@Nullable T value) {
    answer(value, _ -> {});
  }

  /** Supplies a failure, unless the future is already complete. */
  public void fail(Throwable failure) {
    toBePublished(() -> {
      if (super.completeExceptionally(failure)) {
        measure.answered(null, failure);
      }
    });
  }

  /**
   * Like {@link #answer(Object)}.
   *
   * @param onDelivery receives whether this result completed the future
   */
  public void answer(@Nullable T value, Consumer<Boolean> onDelivery) {
    whenAnswered.run();
    toBePublished(() -> {
      boolean delivered = super.complete(value);
      onDelivery.accept(delivered);
      if (delivered) {
        measure.answered(value, null);
      }
    });
  }

  private void toBePublished(Runnable publication) {
    if (!unpublished.compareAndSet(null, publication)) {
      callbacks.execute(publication); // another result is being published
      return;
    }
    boolean waitedFor = waiting.get() > 0;
    known.countDown();
    if (!waitedFor) {
      callbacks.execute(this::publish);
    }
  }

  private void publish() {
    Runnable publication = unpublished.getAndSet(null);
    if (publication != null) {
      publication.run();
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    if (!isDone()) {
      await(new Wait(Long.MAX_VALUE, TimeUnit.NANOSECONDS));
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!isDone()) {
      await(new Wait(timeout, unit));
    }
    return super.get(isKnown() ? timeout : 0, unit);
  }

  @Override
  public T join() {
    boolean interrupted = false;
    boolean waited = isDone();
    while (!waited) {
      try {
        await(new Wait(Long.MAX_VALUE, TimeUnit.NANOSECONDS));
        waited = true;
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return super.join();
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return carriesGrant ? super.newIncompleteFuture() : new CompletableFuture<>();
  }

  @Override
  protected boolean isAwaited() {
    return waiting.get() > 0 || wokeCaller;
  }

  private boolean isKnown() {
    return known.getCount() == 0;
  }

  /**
   * Blocks the caller. However the wait ends, any supplied result is then published, because the
   * supplying thread leaves that to a blocked caller.
   */
  private void await(Wait wait) throws InterruptedException {
    waiting.incrementAndGet();
    try {
      ForkJoinPool.managedBlock(wait);
    } finally {
      if (isKnown()) {
        wokeCaller = true;
      }
      waiting.decrementAndGet();
      if (getNumberOfDependents() == 0) {
        publish();
      } else if (unpublished.get() != null) {
        callbacks.execute(this::publish);
      }
    }
  }

  /** A managed wait, so that a fork-join pool can compensate for the blocked thread. */
  private final class Wait implements ForkJoinPool.ManagedBlocker {
    private final long timeout;
    private final TimeUnit unit;

    Wait(long timeout, TimeUnit unit) {
      this.timeout = timeout;
      this.unit = unit;
    }

    @Override
    public boolean block() throws InterruptedException {
      var _ = known.await(timeout, unit);
      return true;
    }

    @Override
    public boolean isReleasable() {
      return isKnown();
    }
  }

  // Completion by the owner

  @Override
  public boolean complete(@Nullable T value) {
    return endedByOwner(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return endedByOwner(super.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return endedByOwner(super.cancel(mayInterruptIfRunning));
  }

  @Override
  public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
    executor.execute(() -> {
      try {
        var _ = complete(supplier.get());
      } catch (RuntimeException | Error e) {
        var _ = completeExceptionally(e);
      }
    });
    return this;
  }

  @Override
  public void obtrudeValue(@Nullable T value) {
    super.obtrudeValue(value);
    known.countDown();
  }

  @Override
  public void obtrudeException(Throwable failure) {
    super.obtrudeException(failure);
    known.countDown();
  }

  private boolean endedByOwner(boolean ended) {
    if (ended) {
      known.countDown();
      ifEndedByOwner.run();
      measure.endedByOwner();
    }
    return ended;
  }
}
