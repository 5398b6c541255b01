package io.leasehold.raft.internal.runtime;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.Strand;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The clock, timer, strand and executors of one client. Thread-safe.
 *
 * <p>The strand runs the client's tasks one at a time on the submitting thread, which may be Ratis'
 * apply thread or a Netty event loop. A virtual thread leaves them to the client's own threads.
 * Tasks must not block or call application code.
 */
public final class ClientRuntime {

  /** The cause in the messages of calls that fail because of a shutdown. */
  public static final String CLOSED = "the provider was closed";

  private static final QueuedLogger LOG = QueuedLogger.of(ClientRuntime.class);

  /** The most tasks that the strand runs in a row on a submitting thread, which has other work. */
  private static final int TASKS_PER_DRAIN = 1_024;

  private final Ticker ticker;
  private final Timer timer;
  private final Pools pools;
  private final Executor overflow;
  private final Strand strand;
  private final AtomicBoolean closing = new AtomicBoolean();

  /**
   * The executors for tasks that may block. They are separate so that none waits for another.
   *
   * @param callbacks runs observers and dependent stages
   * @param losses runs loss handlers
   * @param reads runs reads of the table, and no application code
   */
  public record Pools(Executor callbacks, Executor losses, Executor reads, Backstop backstop) {

    /** For a client that runs on one thread, and so has no deadline thread. */
    public Pools(Executor callbacks, Executor losses, Executor reads) {
      this(callbacks, losses, reads, new Backstop((_, _) -> () -> {}, losses));
    }
  }

  /** Creates a runtime with one executor for all {@link Pools}. */
  public ClientRuntime(
      Ticker ticker,
      Timer timer,
      Executor callbacks,
      Executor overflow,
      Consumer<Throwable> onFatalError) {
    this(ticker, timer, new Pools(callbacks, callbacks, callbacks), overflow, onFatalError);
  }

  /**
   * @param overflow continues a long run of strand tasks and serves {@link #offload}; must either
   *     run or reject each task
   * @param onFatalError receives an {@link Error} thrown by a strand task; must not allocate
   */
  public ClientRuntime(
      Ticker ticker,
      Timer timer,
      Pools pools,
      Executor overflow,
      Consumer<Throwable> onFatalError) {
    this.ticker = ticker;
    this.timer = timer;
    this.pools = pools;
    this.overflow = overflow;
    this.strand =
        new Strand(
            failure -> {
              if (failure instanceof Error) {
                // Report the error before logging it, because logging needs memory.
                onFatalError.accept(failure);
                LOG.error(
                    "A lease client task failed, so the provider stops; restart the process",
                    failure);
              } else {
                LOG.error("A lease client task failed", failure);
              }
            },
            TASKS_PER_DRAIN,
            overflow);
  }

  public Timer timer() {
    return timer;
  }

  public long nowNanos() {
    return ticker.nanos();
  }

  public Executor callbacks() {
    return pools.callbacks();
  }

  public Executor losses() {
    return pools.losses();
  }

  public Backstop backstop() {
    return pools.backstop();
  }

  public Executor reads() {
    return pools.reads();
  }

  /** Runs a task on the strand. */
  public void run(Runnable task) {
    strand.execute(task);
  }

  /** Gives a task its place on the strand. The caller must then call {@link #runQueued}. */
  public void enqueue(Runnable task) {
    strand.add(task);
  }

  /** Runs the strand's tasks, unless another thread does. */
  public void runQueued() {
    strand.runOne();
  }

  /** Like {@link #run} for each task, but checks the stack and claims the strand only once. */
  public void runAll(List<Runnable> tasks) {
    if (!tasks.isEmpty()) {
      tasks.forEach(strand::add);
      strand.runOne();
    }
  }

  /**
   * Runs a task on the strand after a delay. Cancelling from the strand always prevents a pending
   * run.
   */
  public Timer.Cancellable after(Duration delay, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Timer.Cancellable scheduled =
        timer.schedule(
            delay,
            () ->
                strand.execute(() -> {
                  if (!cancelled.get()) {
                    task.run();
                  }
                }));
    return () -> {
      cancelled.set(true);
      scheduled.cancel();
    };
  }

  /** Like {@link #after}, but cancelling has no effect once the timer has fired. */
  public Timer.Cancellable wakeAfter(long delayNanos, Runnable task) {
    return timer.schedule(Duration.ofNanos(delayNanos), () -> strand.execute(task));
  }

  /** Continues a strand task when a stage completes; immediately if it already has. */
  public <T> void continueWith(
      CompletionStage<T> stage, BiConsumer<@Nullable T, @Nullable Throwable> next) {
    CompletableFuture<Runnable> step =
        stage
            .<Runnable>handle((value, failure) -> () -> next.accept(value, failure))
            .toCompletableFuture();
    if (step.isDone()) {
      step.join().run();
    } else {
      var _ = step.thenAccept(strand::execute);
    }
  }

  /** Relays a result to the application as a {@link Completion}, translating a failure's cause. */
  public <T> CompletionStage<T> relay(
      CompletionStage<T> source, UnaryOperator<Throwable> translate) {
    Completion<T> result = new Completion<>(this::callback);
    var _ =
        source.whenComplete((value, failure) -> {
          if (failure == null) {
            result.answer(value);
          } else {
            result.fail(translate.apply(Futures.unwrap(failure)));
          }
        });
    return result;
  }

  /** Runs application code on the callback executor, or on this thread once that is closed. */
  public void callback(Runnable task) {
    execute(pools.callbacks(), task);
  }

  /**
   * Like {@link #callback}, but on the client's own threads, which the application cannot exhaust.
   */
  public void offload(Runnable task) {
    try {
      execute(overflow, task);
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
      execute(pools.reads(), task); // queues the task until there is a thread
    }
  }

  private static void execute(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("The provider is closed; completing on this thread", e);
      task.run();
    }
  }

  /** Marks the client as closing; returns true for the first call only. */
  public boolean beginClose() {
    return closing.compareAndSet(false, true);
  }

  public boolean isClosing() {
    return closing.get();
  }
}
