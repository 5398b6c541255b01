package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.concurrent.ShutdownSafeLogger;
import io.leasehold.concurrent.Threads;
import io.leasehold.time.DurationText;
import io.leasehold.time.ExecutorTimer;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task while this node holds a lease, and competes for the lease otherwise. Thread-safe.
 *
 * <ul>
 *   <li>The task starts once the lease is held. The lease is handed over as soon as another node
 *       releases it or it expires. If the store is unavailable, this node tries again after the
 *       retry interval.
 *   <li>If the lease is lost, the task is cancelled immediately. This node competes again only
 *       after the task has stopped.
 *   <li>If the task returns or fails, the lease is released, so an idle node never holds it. This
 *       node competes again after the retry interval.
 *   <li>{@link #stepDown}, {@link #close()} and closing the provider cancel the task, wait for it
 *       to stop, and only then release the lease. If the task outlasts the provider's close
 *       timeout, the lease is left to expire.
 * </ul>
 *
 * <p>A task that has lost its lease but not yet stopped can overlap with its successor. {@link
 * SingletonContext#checkAlive()} is false in the old task by then, and resources can distinguish
 * the two by their {@link SingletonContext#fencingToken() fencing tokens}.
 *
 * <p>Do not use the same lease name and owner elsewhere, since such handles share the singleton's
 * grant. The design follows Curator's {@code LeaderSelector} and the leader election of Kubernetes'
 * client-go.
 */
public final class Singleton implements AutoCloseable {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Singleton.class);

  private final LeaseSettings settings;
  private final LeaseProvider provider;
  private final SingletonStateMachine stateMachine;
  private final BooleanSupplier onTaskThread;

  private Singleton(
      LeaseProvider provider,
      LeaseSettings settings,
      SingletonStateMachine stateMachine,
      BooleanSupplier onTaskThread) {
    this.settings = settings;
    this.provider = provider;
    this.stateMachine = stateMachine;
    this.onTaskThread = onTaskThread;
  }

  /** The state of a singleton on this node. */
  public enum State {
    /** Waiting for the lease. */
    COMPETING,
    /** Holding the lease and running the task. */
    RUNNING,
    /** The task was cancelled and has not stopped yet. */
    STOPPING,
    /** Releasing the lease; no task is running. */
    RELEASING,
    /** Backing off after a failure, the end of the task, or {@link #stepDown}. */
    RESTING,
    /** Closed. */
    CLOSED
  }

  /**
   * Returns a builder.
   *
   * @param provider not closed by the singleton; closing it first stops the task
   * @param settings the lease's settings; the owner identifies this node
   */
  public static Builder builder(LeaseProvider provider, LeaseSettings settings) {
    return new Builder(provider, settings);
  }

  /** Returns the local state without blocking. */
  public State state() {
    return stateMachine.state();
  }

  /** Returns the token of the task running on this node, or empty if there is none. */
  public OptionalLong fencingToken() {
    TaskRun taskRun = stateMachine.taskRun();
    return taskRun != null && taskRun.checkAlive()
        ? OptionalLong.of(taskRun.fencingToken())
        : OptionalLong.empty();
  }

  /**
   * Reports the current leader and each change, as {@link io.leasehold.LeaseInspector#watch} does.
   * There may be several observers. Closing the singleton does not unsubscribe them.
   */
  public Subscription observe(Consumer<LeaseEvent> observer) {
    return provider.inspector().watch(settings.name(), observer);
  }

  /**
   * Gives up leadership, or leaves the queue, and stops competing for a time so that another node
   * can lead.
   *
   * @param cooldown how long to stop competing; does not shorten a longer cooldown in progress
   * @return completes when the task has stopped and the lease is no longer held locally. An
   *     unconfirmed release is retried in the background
   * @throws IllegalArgumentException if the cooldown is null or negative
   */
  public CompletionStage<Void> stepDown(Duration cooldown) {
    if (cooldown == null || cooldown.isNegative()) {
      throw new IllegalArgumentException("cooldown: must not be null or negative: " + cooldown);
    }
    return stateMachine.stepDown(cooldown);
  }

  /**
   * Shuts down asynchronously: cancels the task, and releases the lease once the task has stopped.
   *
   * @return completes when both are done
   */
  public CompletionStage<Void> shutdown() {
    return stateMachine.shutdown();
  }

  /**
   * Calls {@link #shutdown()} and waits for up to the lease's TTL. A task that is still running
   * then keeps its lease until it stops. Does not wait if called from the task. A pending interrupt
   * is preserved and does not shorten the wait. Idempotent; never throws.
   */
  @Override
  public void close() {
    CompletionStage<Void> closed = stateMachine.shutdown();
    if (onTaskThread.getAsBoolean()) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    try {
      closed.toCompletableFuture().get(settings.ttl().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      interrupted = true;
    } catch (TimeoutException e) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          stateMachine.hasWorkEnded()
              ? "The task of singleton {0} has stopped, but the release was not confirmed within {1}"
              : "The task of singleton {0} is still running {1} after cancellation; its lease will be released when it stops",
          settings.name(),
          DurationText.of(settings.ttl()));
    } catch (ExecutionException e) {
      throw new AssertionError("unexpected shutdown failure", e);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return "Singleton[%s, %s, %s]".formatted(settings.name(), settings.owner(), state());
  }

  /** Configures and starts a singleton. Not thread-safe. */
  public static final class Builder {

    private static final Duration DEFAULT_RETRY_INTERVAL = Duration.ofSeconds(5);

    private final LeaseProvider provider;
    private final LeaseSettings settings;
    private Duration retryInterval = DEFAULT_RETRY_INTERVAL;
    private ThreadFactory threads;
    private @Nullable SingletonListener listener;
    private @Nullable Timer timer;
    private RandomGenerator random = new SplittableRandom();

    private Builder(LeaseProvider provider, LeaseSettings settings) {
      this.provider = requireNonNull(provider, "provider");
      this.settings = requireNonNull(settings, "settings");
      this.threads = Threads.daemons("singleton-" + settings.name());
    }

    /**
     * Sets the delay before competing again after the task ends or fails, or the store is
     * unavailable. The default is 5 s. Each delay varies by up to 20 %, so that nodes do not retry
     * in lockstep.
     *
     * @throws IllegalArgumentException if the interval is null, zero or negative
     */
    public Builder retryInterval(Duration interval) {
      if (interval == null || interval.isNegative() || interval.isZero()) {
        throw new IllegalArgumentException("retryInterval: must be positive: " + interval);
      }
      this.retryInterval = interval;
      return this;
    }

    /** Sets the factory for task threads. The default creates daemon threads. */
    public Builder threadFactory(ThreadFactory factory) {
      this.threads = requireNonNull(factory, "factory");
      return this;
    }

    /**
     * Sets the timer, which the singleton does not close. The default is a private real-time timer.
     */
    public Builder timer(Timer other) {
      this.timer = requireNonNull(other, "other");
      return this;
    }

    /** Sets the source of retry jitter. */
    public Builder random(RandomGenerator generator) {
      this.random = requireNonNull(generator, "generator");
      return this;
    }

    Builder listener(SingletonListener other) {
      this.listener = other;
      return this;
    }

    /**
     * Starts competing for the lease.
     *
     * @throws IllegalStateException if the provider is closed
     */
    public Singleton start(SingletonTask task) {
      TaskThreads onThreads = new TaskThreads(requireNonNull(task, "task"), threads);
      return start(onThreads, onThreads::isOnTaskThread);
    }

    /** Like {@link #start}, for a task that needs no dedicated thread. */
    public Singleton startAsync(AsyncSingletonTask task) {
      return start(requireNonNull(task, "task"), () -> false);
    }

    private Singleton start(AsyncSingletonTask task, BooleanSupplier onTaskThread) {
      Lease lease = provider.lease(settings);
      ExecutorTimer own = timer == null ? new ExecutorTimer("singleton-" + settings.name()) : null;
      SingletonStateMachine stateMachine =
          new SingletonStateMachine(
              lease,
              task,
              listener == null ? new SingletonLog(settings.name()) : listener,
              own == null ? requireNonNull(timer) : own,
              new RetryDelay(retryInterval, random),
              () -> {
                if (own != null) {
                  own.close();
                }
              });
      stateMachine.begin(provider);
      return new Singleton(provider, settings, stateMachine, onTaskThread);
    }
  }
}
