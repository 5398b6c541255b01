package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.Internal;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.Restartable;
import io.leasehold.internal.concurrent.RunningRecipe.Handle;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.concurrent.Stop;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.job.CalendarRule;
import io.leasehold.internal.job.JobCleanup;
import io.leasehold.internal.job.JobOptions;
import io.leasehold.internal.job.JobPlan;
import io.leasehold.internal.job.JobStatus;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.time.TimerUse;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task while this node holds a lease, and competes for the lease otherwise. Thread-safe.
 *
 * <ul>
 *   <li>The task starts once the lease is held. The lease is handed over as soon as another node
 *       releases it or it expires. If the store is unavailable, this node tries again after the
 *       retry interval.
 *   <li>If the lease is lost, the task is cancelled and interrupted immediately. This node competes
 *       again only after the task has stopped.
 *   <li>If the task returns or fails, the lease is released, so an idle node never holds it. This
 *       node competes again after the retry interval. A task that returns is therefore started
 *       again, here or on another node, so a job that must run only once does not belong here.
 *   <li>{@link #stepDown}, {@link #close()} and closing the provider cancel the task, wait for it
 *       to stop, and only then release the lease. The task has a {@linkplain Builder#shutdownGrace
 *       grace} to finish its step before it is interrupted. If it outlasts the provider's close
 *       timeout, the lease is left to expire.
 *   <li>The JVM's exit also cancels the task and waits for it. Without a schedule, the lease then
 *       stays held until a close or the end of the process, unless the exit closes the provider.
 *       See {@link Builder#stopOnJvmShutdown}.
 * </ul>
 *
 * <p>With {@link Builder#every(Duration)}, {@link Builder#daily} or {@link Builder#calendar}, the
 * holder instead runs the task once per tick, and keeps the lease in between. A graceful stop lets
 * a running tick finish within the grace.
 *
 * <p>The JVM's exit does not wait for a task that has itself called {@code System.exit}. A task
 * that closes its own provider or Spring context is neither awaited nor interrupted. In both cases,
 * its lease expires after its TTL.
 *
 * <p>If an {@link Error}, such as running out of memory, makes the singleton miss a grant, a
 * periodic check starts the task within two renewal intervals.
 *
 * <p>A task that has lost its lease but not yet stopped can overlap with its successor. {@link
 * SingletonContext#checkAlive()} is false in the old task by then, and resources can distinguish
 * the two by their {@link SingletonContext#fencingToken() fencing tokens}.
 *
 * <p>Do not use the same lease name and owner elsewhere, since such handles share the singleton's
 * grant. Of two singletons with one provider, name and owner, one runs its task and the other
 * waits. That causes a warning, unless the second replaces one that is stopping. The design follows
 * Curator's {@code LeaderSelector} and the leader election of Kubernetes' client-go.
 */
public final class Singleton implements AutoCloseable {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Singleton.class);

  private final SingletonParts parts;
  private final Restartable starts;

  /** Null before the first start. */
  private volatile @Nullable Candidacy latest;

  /** The latest start that {@link #stop} has ended, rather than the provider's close. */
  private final AtomicReference<@Nullable Candidacy> stopped = new AtomicReference<>();

  /** Not a method, so that it also works on a test's spy, which is a copy of this object. */
  @SuppressWarnings("UnnecessaryLambda")
  private final Supplier<Optional<Candidacy>> latestStart = () -> Optional.ofNullable(latest);

  private Singleton(Builder options, Task task) {
    LeaseSettings settings = options.settings;
    Timer timer = TimerUse.timerOf(options.provider, options.timer);
    this.parts =
        new SingletonParts(
            options.provider,
            settings,
            task,
            options.job.plan(timer, options.random),
            options.listener == null ? new SingletonLog(settings.name()) : options.listener,
            TimerUse.of(timer),
            new RetryDelay(options.retryInterval, options.random),
            new ShutdownGrace(options.grace, timer, () -> latestStart.get().stream()),
            options.stopOnJvmShutdown,
            new TaskCounts(),
            new JobStatus());
    boolean isPartOfAnotherRecipe = options.listener != null;
    this.starts = new Restartable(settings.name(), () -> begin(isPartOfAnotherRecipe));
  }

  private Restartable.Run begin(boolean isPart) {
    Candidacy next =
        new Candidacy(parts, isPart ? Optional.empty() : Optional.of(new Handle(this, starts)));
    latest = next;
    next.begin();
    return () -> {
      if (next.state() != State.CLOSED) {
        stopped.set(next);
      }
      return next.stop(Stop.CLOSE);
    };
  }

  /** The state of a singleton on this node. */
  public enum State {
    /** Waiting for the lease. */
    COMPETING,
    /**
     * Holding the lease, and running the task or waiting for its next tick. Includes the
     * {@linkplain Builder#shutdownGrace grace} of a tick after a stop was requested.
     */
    RUNNING,
    /** The task was cancelled and has not stopped yet. */
    STOPPING,
    /** Releasing the lease; no task is running. */
    RELEASING,
    /**
     * Backing off after a failure, the end of the task, or {@link #stepDown}; or not {@linkplain
     * #start() started}.
     */
    RESTING,
    /** Closed. */
    CLOSED
  }

  /**
   * Returns the grace, or none for a mock.
   *
   * @hidden
   */
  @Internal
  public static ShutdownGrace graceOf(Singleton singleton) {
    return Optional.ofNullable(singleton.parts)
        .map(SingletonParts::grace)
        .orElse(ShutdownGrace.NONE);
  }

  /**
   * Ends a job's start once its running tick has ended, however long that takes. A later stop still
   * begins the grace.
   *
   * @hidden
   */
  @Internal
  public static CompletionStage<Void> stopAfterTick(Singleton job) {
    return requireNonNull(job.latest, "not started").stop(Stop.AFTER_TICK);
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

  /** Returns the name of the singleton's lease. */
  public String name() {
    return parts.settings().name();
  }

  /** Returns a live view of this node's counters and problems. */
  public SingletonStatistics statistics() {
    return new LiveStatistics(parts, this::isStarted, latestStart);
  }

  /**
   * Returns the local state without blocking. The state can lag: after a pause of the process, it
   * can still be {@link State#RUNNING} while another node leads. To test for leadership, use {@link
   * #fencingToken()}, which checks the lease's deadline.
   */
  public State state() {
    Candidacy current = latest;
    State state = current == null ? State.CLOSED : current.state();
    boolean canStart = (current == null || current.equals(stopped.get())) && !starts.isClosed();
    return state == State.CLOSED && canStart ? State.RESTING : state;
  }

  /** Returns the token of the task running on this node, or empty if there is none. */
  public OptionalLong fencingToken() {
    Candidacy current = latest;
    return current == null ? OptionalLong.empty() : current.fencingToken();
  }

  /**
   * Reports the current leader and each change, as {@link io.leasehold.LeaseInspector#watch} does.
   * There may be several observers. Closing the singleton does not unsubscribe them.
   */
  public Subscription observe(Consumer<LeaseEvent> observer) {
    return parts.provider().inspector().watch(name(), observer);
  }

  /**
   * Gives up leadership, or leaves the queue, and stops competing for a time so that another node
   * can lead.
   *
   * @param cooldown how long to stop competing; does not shorten a longer cooldown in progress
   * @return completes when the task has stopped and the lease is no longer held locally, unless
   *     another singleton shares its grant. An unconfirmed release is retried in the background
   * @throws IllegalArgumentException if the cooldown is null or negative
   */
  public CompletionStage<Void> stepDown(Duration cooldown) {
    if (cooldown == null || cooldown.isNegative()) {
      throw new IllegalArgumentException("cooldown: must not be null or negative: " + cooldown);
    }
    Candidacy current = latest;
    return current == null
        ? CompletableFuture.completedStage(null)
        : current.stop(Stop.stepDown(cooldown));
  }

  /**
   * Starts competing after {@link Builder#build} or {@link #stop()}, as soon as the previous task
   * has stopped. Does not block. Has no effect if this singleton is started or closed.
   *
   * @throws IllegalStateException if the provider is closed
   * @throws UnsupportedOperationException if this is a job, and its lease has no checkpoint
   */
  public void start() {
    starts.start();
  }

  /**
   * Like {@link #shutdown()}, but {@link #start()} can follow. A cooldown does not carry over to
   * the next start.
   *
   * @return completes when the task has stopped and the lease is released, or left to another
   *     singleton that shares its grant
   */
  public CompletionStage<Void> stop() {
    return starts.stop();
  }

  /**
   * Returns whether this singleton was started, and has not been stopped or closed since. Closing
   * only the provider does not change the result.
   */
  public boolean isStarted() {
    return starts.isStarted();
  }

  /**
   * Shuts down asynchronously: cancels the task, and releases the lease once the task has stopped.
   * The task has its {@linkplain Builder#shutdownGrace grace}. While a tick uses it, {@link
   * #isStarted()} is false, but the state stays {@link State#RUNNING}, and {@link #fencingToken()}
   * is present.
   *
   * @return completes when both are done
   */
  public CompletionStage<Void> shutdown() {
    return starts.close();
  }

  /**
   * Calls {@link #shutdown()} and waits for up to the lease's TTL, plus the {@linkplain
   * Builder#shutdownGrace grace} if the task uses it. A task that is still running then keeps its
   * lease until it stops. Does not wait if called from the task or its cancellation actions. A
   * later stage of an asynchronous task cannot be recognized, and must call {@link #shutdown()}
   * instead. A pending interrupt is preserved and does not shorten the wait. A job keeps its
   * record; see {@link #retire()}. Idempotent; never throws.
   */
  @Override
  public void close() {
    Duration ttl = parts.settings().ttl();
    parts
        .grace()
        .close(
            this::shutdown,
            ttl,
            () ->
                LOGGER.log(
                    System.Logger.Level.WARNING,
                    latestStart.get().filter(it -> it.workEnded().isDone()).isPresent()
                        ? "The task of singleton {0} has stopped, but the release was not confirmed within {1}"
                        : "The task of singleton {0} is still running at least {1} after cancellation; its lease will be released when it stops",
                    name(),
                    DurationText.of(ttl)));
  }

  /**
   * Like {@link #shutdown()}, and then deletes the job's record, pause and position, for a job that
   * is gone permanently. A later job of this name starts as a new one. If other nodes run the job
   * too, retire it on each of them; the last one deletes the record. Does not block. Closing the
   * provider waits for it.
   *
   * @return completes with true once there is no record, or with false if another node keeps the
   *     lease for two more seconds, or changes the record meanwhile. A failure is also logged; call
   *     this again, or use {@code leasehold jobs remove}
   * @throws IllegalStateException if this singleton has no schedule
   */
  public CompletionStage<Boolean> retire() {
    JobPlan plan = parts.job();
    if (plan == null) {
      throw new IllegalStateException(
          "Singleton %s has no schedule, and so no record to delete; call close or shutdown"
              .formatted(name()));
    }
    CompletionStage<Boolean> retired =
        shutdown()
            .thenCompose(
                _ -> new JobCleanup(parts.provider(), parts.settings()).deleteRecordAndRequest());
    Subscription delaysClose =
        parts
            .provider()
            .beforeClose(() -> {
              parts.grace().beforeBlockingStop();
              return retired.exceptionally(_ -> false);
            });
    return retired.whenComplete((_, failure) -> {
      delaysClose.close();
      if (failure != null) {
        plan.log().deletionFailed("record", Futures.unwrap(failure));
      }
    });
  }

  @Override
  public String toString() {
    return "Singleton[%s, %s, %s]".formatted(name(), parts.settings().owner(), state());
  }

  /** Configures and starts a singleton. Not thread-safe. */
  public static final class Builder {

    private static final Duration DEFAULT_RETRY_INTERVAL = Duration.ofSeconds(5);

    private final LeaseProvider provider;
    private final LeaseSettings settings;
    private final JobOptions job;
    private Duration retryInterval = DEFAULT_RETRY_INTERVAL;
    private boolean interruptOnCancel = true;
    private boolean stopOnJvmShutdown = true;
    private @Nullable Duration grace;
    private @Nullable ThreadFactory threads;
    private @Nullable SingletonListener listener;
    private @Nullable Timer timer;
    private RandomGenerator random = new SplittableRandom();

    private Builder(LeaseProvider provider, LeaseSettings settings) {
      this.provider = requireNonNull(provider, "provider");
      this.settings = requireNonNull(settings, "settings");
      this.job = new JobOptions(settings);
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

    /**
     * Runs the task once per period across all nodes. Ticks are multiples of the period, in whole
     * milliseconds, since 1970-01-01T00:00Z. The job keeps a record in its lease's {@linkplain
     * io.leasehold.Checkpoint checkpoint}, so a wrapper of {@link io.leasehold.Lease} must forward
     * that, or the start fails.
     *
     * <ul>
     *   <li>A new job owes the ticks at or after its first holder's {@link Singleton#start()}.
     *   <li>A tick starts at most once, whatever the clocks show. It is not repeated after an
     *       exception, a cancellation or a crash; {@link #atLeastOnce} repeats it until it is done.
     *   <li>After an outage or a long run, the latest tick starts, however late, unless there is a
     *       {@link #maxLateness}. Earlier ones are reported as skipped.
     *   <li>After an exception or a {@link #timeout}, the holder releases the lease and queues
     *       again, so that another node gets the next tick.
     *   <li>After a change of the schedule, a tick of the old one that is due still runs, and
     *       replaces the new ticks of its date, week, month, quarter or year. Otherwise only the
     *       latest past tick can run, as it does if that period would else have no run. Omitted
     *       ticks are only logged, also with {@link #atLeastOnce}.
     *   <li>A holder's ticks share a fencing token. The lease's value is {@code job}, unless the
     *       settings have one.
     *   <li>A provider runs at most 256 ticks at once, or its setting {@code ticks-max}. The others
     *       wait, and the one that would be skipped first starts first, but none is overtaken for
     *       over ten minutes. A run counts only for its first minute.
     * </ul>
     *
     * <p>See docs/jobs.md.
     *
     * @throws IllegalArgumentException if the period is under a second, the name has over 495
     *     bytes, or the owner is within four bytes of its limit
     */
    public Builder every(Duration period) {
      return every(period, Duration.ZERO);
    }

    /**
     * Like {@link #every(Duration)}, with each tick later by an offset. A period of a day and an
     * offset of three hours mean daily at 03:00 UTC. Weeks begin on Thursday, as 1970 did.
     *
     * @param offset at least zero, and less than the period
     */
    public Builder every(Duration period, Duration offset) {
      job.every(requireNonNull(period, "period"), requireNonNull(offset, "offset"));
      return this;
    }

    /**
     * Runs the task once per local day, as a {@link #calendar}. If daylight saving skips the time,
     * the tick moves forward by the length of the gap. If it repeats the time, the first one
     * counts.
     */
    public Builder daily(LocalTime time, ZoneId zone) {
      job.calendar(CalendarRule.daily(requireNonNull(time, "time"), requireNonNull(zone, "zone")));
      return this;
    }

    /**
     * Runs the task at the times that a function gives, such as Spring's {@code
     * CronExpression.parse("0 0 3 * * MON-FRI")::next}. The guarantee and the requirements are
     * those of {@link #every(Duration)}. All nodes must have the same calendar and time-zone data.
     *
     * <p>The function must pick from fixed times, unlike {@code time -> time.plusHours(1)}, and
     * must not block. It decides about daylight saving. Each node calls it once per tick, one tick
     * ahead, and more often at the start. While it throws, the ticks that it has not yet returned
     * wait, the job is {@linkplain SingletonStatistics#failing failing}, and the call is repeated
     * every second.
     *
     * <p>A result that does not advance counts as an exception. Spring 7.0 can return one when
     * daylight saving ends by half an hour, as on Lord Howe Island.
     *
     * @param next returns the first time after its argument, or null to end the schedule. Fractions
     *     of a second are dropped
     * @throws IllegalStateException if this builder already has a schedule
     */
    public Builder calendar(ZoneId zone, UnaryOperator<ZonedDateTime> next) {
      job.calendar(new CalendarRule(requireNonNull(zone, "zone"), requireNonNull(next, "next")));
      return this;
    }

    /**
     * Repeats each tick of the schedule until it is done. By default a tick starts at most once.
     *
     * <ul>
     *   <li>A tick is done when its task has returned normally without being cancelled. For an
     *       {@link AsyncSingletonTask}, its stage must complete in that way.
     *   <li>After an exception or a {@link #timeout}, the lease moves to the next node, which runs
     *       the tick again. The delay doubles from a second to five minutes, or to the gap between
     *       ticks if that is shorter, and jitter shortens it by up to half.
     *   <li>After a crash, a lost lease, the end of the {@linkplain #shutdownGrace grace} or an
     *       outage, the next holder runs the tick immediately. From the second crash without a
     *       success, the delay doubles from two minutes to an hour, because the task may be the
     *       cause.
     *   <li>Every attempt has the same {@link SingletonContext#tickTime()}, so use that as the
     *       idempotency key. Attempts never overlap while they hold the lease. As with any task,
     *       one that has lost the lease and not yet stopped needs a fence.
     *   <li>All ticks run, in order, so later ones wait for an unfinished one. A tick is abandoned
     *       once it is seven days old and a later one is due, or at its {@link #maxLateness}. That
     *       never cancels an attempt. The holder logs an error, and the job is {@linkplain
     *       SingletonStatistics#failing failing}.
     *   <li>A tick that is done is recorded in the store, and then never runs again. A crash
     *       between the task's return and that record repeats the tick, and so does a restore of an
     *       older record.
     * </ul>
     *
     * <p>Nodes with and without the option can share a job during a deployment. A tick that a node
     * without it has started is not repeated, and such a node runs only the latest tick. See
     * docs/billing.md.
     */
    public Builder atLeastOnce() {
      job.atLeastOnce();
      return this;
    }

    /**
     * Starts no attempt of a tick later than this after its time, for a job that must not run by
     * day, or that catches up by itself. By default there is no limit. A tick beyond it is skipped,
     * or abandoned with {@link #atLeastOnce}. The limit cancels no running attempt, and does not
     * apply to a run that an operator requests.
     *
     * @throws IllegalArgumentException if the limit is null or under a second
     */
    public Builder maxLateness(Duration limit) {
      job.maxLateness(limit);
      return this;
    }

    /**
     * Cancels a scheduled run that lasts longer, and counts it as a failure. By default there is no
     * limit. A run that ignores its cancellation keeps the lease, so that no other tick starts, and
     * is {@linkplain SingletonStatistics#stuck stuck} after a TTL. An interrupt does not end a
     * socket's read, so give the run's calls their own timeouts. End only an idle wait in {@link
     * SingletonContext#onCancel}, because an abandoned call can still take effect.
     *
     * @throws IllegalArgumentException if the limit is null, zero or negative
     */
    public Builder timeout(Duration limit) {
      job.timeout(limit);
      return this;
    }

    /**
     * Sets how long running work has to finish when the singleton stops or steps down, its provider
     * closes, or the JVM exits. The default is 20 s, and zero interrupts immediately. Meanwhile the
     * lease is renewed. The task is interrupted, with a warning, only when the grace ends.
     *
     * <ul>
     *   <li>A task without a schedule is cancelled first: {@link SingletonContext#checkAlive()}
     *       turns false, {@link SingletonContext#sleep} returns, and the {@link
     *       SingletonContext#onCancel} actions run. Any other wait uses up the grace.
     *   <li>A running tick stays alive until the grace ends, and no new tick starts. An idle job
     *       stops immediately.
     *   <li>A lost lease and a {@link #timeout} interrupt immediately, also during the grace.
     * </ul>
     *
     * <p>A grace needs a quorum to renew the lease. Embedded members that stop together keep it.
     *
     * <p>From the singleton's start on, a built-in provider's {@linkplain LeaseProvider#beforeClose
     * limit for stopping work} is at least the TTL plus the grace, or 24 h if that is less. On
     * {@link VirtualTime}, which a blocked test cannot advance, {@code close()} omits the default
     * grace.
     *
     * @throws IllegalArgumentException if the grace is null or negative, or over 24 h together with
     *     the TTL
     */
    public Builder shutdownGrace(Duration grace) {
      this.grace = ShutdownGrace.checked(grace, settings.ttl());
      return this;
    }

    /**
     * Sets whether the JVM's exit stops this singleton. The default is true. Pass false if your own
     * shutdown hook needs the task, for example to serve its last requests. That hook must then
     * close the singleton or its provider, or the exit cuts the task off in the middle of a step.
     * The hook of {@code closeOnJvmShutdown()} closes the provider, so do not use both.
     */
    public Builder stopOnJvmShutdown(boolean stop) {
      this.stopOnJvmShutdown = stop;
      return this;
    }

    /**
     * Sets the wall clock of a periodic task. The default is the system's. If the {@link #timer} is
     * a {@link VirtualTime}, or a node's timer on one, the default is that time, counted from
     * 1970-01-01T00:00Z.
     */
    public Builder clock(InstantSource source) {
      job.clock(requireNonNull(source, "source"));
      return this;
    }

    /**
     * Sets whether the task's thread is ever interrupted. The default is true: a loss of the lease,
     * a {@link #timeout} and the end of the {@linkplain #shutdownGrace grace} interrupt it. Pass
     * false if the task must finish its step even then, because an interrupt can abandon a call
     * that still takes effect, or break a client's {@code close()}. See docs/tasks.md. An open
     * Spring transaction then commits too, instead of rolling back.
     *
     * <p>Cancellation is otherwise the same: {@link SingletonContext#checkAlive()} turns false, the
     * {@link SingletonContext#onCancel} actions run, and the lease is released only after the task
     * has ended. After a loss, the step can overlap with the successor, so it still needs a fence.
     *
     * <p>The task must then end by itself, or it is {@linkplain SingletonStatistics#stuck stuck} a
     * TTL after the grace. Call {@code checkAlive()} between steps, and give every call and wait a
     * timeout. Pause with {@link SingletonContext#sleep}.
     *
     * <p>The option has no effect on an {@link AsyncSingletonTask}, which is never interrupted.
     */
    public Builder interruptOnCancel(boolean interrupt) {
      this.interruptOnCancel = interrupt;
      return this;
    }

    /**
     * Sets the factory for task threads. The default creates daemon threads with the context class
     * loader of the caller of {@link #build} or {@link #start}, and no inheritable thread-locals.
     * Busy virtual threads delay each other.
     *
     * <p>Interrupting a virtual thread closes the socket that it waits on, while the call can still
     * take effect, and so overlap with the next run. With virtual threads, pass false to {@link
     * #interruptOnCancel}, and give every call a timeout.
     */
    public Builder threadFactory(ThreadFactory factory) {
      this.threads = requireNonNull(factory, "factory");
      return this;
    }

    /**
     * Sets the timer, which the singleton does not close. The default is a real-time timer whose
     * threads all recipes share, or on virtual time the node's {@link
     * io.leasehold.memory.InMemoryCluster#timer}.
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

    /**
     * Reports to a listener instead of the log.
     *
     * @hidden
     */
    @Internal
    public Builder listener(SingletonListener other) {
      this.listener = other;
      return this;
    }

    /**
     * Starts competing for the lease. The task is started again whenever it returns or throws, or
     * at each tick if it is {@linkplain #every(Duration) periodic}.
     *
     * @throws IllegalStateException if the provider is closed
     */
    public Singleton start(SingletonTask task) {
      Singleton singleton = build(task);
      singleton.start();
      return singleton;
    }

    /** Like {@link #start}, for a task that needs no dedicated thread. */
    public Singleton startAsync(AsyncSingletonTask task) {
      Singleton singleton = buildAsync(task);
      singleton.start();
      return singleton;
    }

    /**
     * Returns a singleton that does nothing until {@link Singleton#start()}. Spring Boot starts
     * such a bean after the application's other beans.
     *
     * @throws IllegalStateException if there is a timeout, a lateness or {@link #atLeastOnce}, but
     *     no schedule
     * @throws IllegalArgumentException if the calendar never had a time, such as 30 February, or
     *     does not advance. A calendar that has ended only causes a warning.
     */
    public Singleton build(SingletonTask task) {
      requireNonNull(task, "task");
      ThreadFactory factory =
          threads != null
              ? threads
              : ThreadContext.capture().daemons("singleton-" + settings.name());
      return new Singleton(this, new Task.Blocking(task, factory, interruptOnCancel));
    }

    /** Like {@link #build}, for a task that needs no dedicated thread. */
    public Singleton buildAsync(AsyncSingletonTask task) {
      return new Singleton(this, new Task.Async(requireNonNull(task, "task")));
    }
  }
}
