package io.leasehold.group;

import static java.util.Objects.requireNonNull;

import io.leasehold.Internal;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.Restartable;
import io.leasehold.internal.concurrent.RunningRecipe.Handle;
import io.leasehold.internal.concurrent.Stop;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.job.JobOptions;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.text.Quoted;
import io.leasehold.internal.time.TimerDecorator;
import io.leasehold.internal.time.TimerUse;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a scheduled job for each key of a source, such as a table of tenants, and spreads the keys
 * over the instances. Thread-safe. See docs/tenants.md.
 *
 * <p>A key's job is an ordinary {@linkplain Singleton.Builder#every(Duration) job} named {@code
 * NAME/KEY}. The keys are spread by the {@link Partitions} named {@code NAME.group}.
 *
 * <ul>
 *   <li>A move, a changed schedule or a key's departure never cancels a running tick. Only a stop
 *       has a grace.
 *   <li>While the source fails, the known keys go on. An instance joins after its first read.
 *   <li>A key that is invalid or duplicated, or whose schedule throws, runs no tick. The other keys
 *       are not affected.
 *   <li>A key that leaves the source keeps its record, so its return is like the end of a downtime.
 *       See {@link #retire}.
 *   <li>If a partition has at least two keys and all of them fail on this instance, the partition's
 *       task fails. After three failures in a row the partition moves, which needs {@code
 *       atLeastOnce()} or a short period. If the keys fail everywhere, their ticks can resume a
 *       minute after the cause has ended.
 * </ul>
 *
 * <p>A group can replace your own partitions that start a job per key, in a rolling deployment.
 * Keep the jobs' names and schedules, and no tick is lost or repeated. Omit cancelled keys from the
 * source, and {@link #retire} them.
 */
public final class JobGroup implements AutoCloseable {

  /** The maximum number of keys. The read of a larger source fails. */
  public static final int KEYS_MAX = 20_000;

  /** How long one attempt of {@link Singleton#retire} waits for the job's lease. */
  private static final Duration RETIRE_WAIT = Duration.ofSeconds(2);

  /** A tick's work for one item of the source. */
  @FunctionalInterface
  public interface Task<T> {
    /** Runs like a {@link io.leasehold.singleton.SingletonTask}, with the key's latest item. */
    void run(T item, SingletonContext context) throws Exception;
  }

  /** A {@link Task} that needs no dedicated thread. */
  @FunctionalInterface
  public interface AsyncTask<T> {
    /** Starts like an {@link io.leasehold.singleton.AsyncSingletonTask}. */
    CompletionStage<?> start(T item, SingletonContext context) throws Exception;
  }

  private final GroupPlan<?> plan;
  private final LiveJobs live = new LiveJobs();
  private final GroupLog log;
  private final Restartable runs;
  private final ShutdownGrace grace;

  private JobGroup(GroupPlan<?> plan, @Nullable Duration grace, @Nullable Timer timer) {
    this.plan = plan;
    this.log = new GroupLog(plan.names().group());
    this.grace = ShutdownGrace.ofAll(grace, timer, () -> live.singletons().map(Singleton::graceOf));
    this.runs = new Restartable(plan.names().group(), this::begin);
  }

  private Restartable.Run begin() {
    var unusedUnlessClosed = plan.provider().lease(plan.settings());
    GroupRun<?> run = new GroupRun<>(plan, new Handle(this, runs), live, log);
    run.begin();
    return () -> run.stop(Stop.CLOSE);
  }

  /**
   * Returns a builder.
   *
   * @param provider must support checkpoints, values and watches; not closed by the group
   * @param settings the group's name, this instance's owner, and the TTL of all leases
   * @param source returns all items, in any order, and may block. A read that takes over a minute,
   *     and over the {@linkplain Builder#refreshInterval interval}, is interrupted and has failed
   * @param key returns an item's key. The name {@code NAME/KEY} must have at most 495 bytes and no
   *     control characters, and must not end in {@code /request}, {@code /pause} or {@code
   *     /position}
   */
  public static <T> Builder<T> builder(
      LeaseProvider provider,
      LeaseSettings settings,
      Callable<? extends Iterable<? extends T>> source,
      Function<? super T, String> key) {
    return new Builder<>(provider, settings, source, key);
  }

  /**
   * Returns the grace, or none for a mock.
   *
   * @hidden
   */
  @Internal
  public static ShutdownGrace graceOf(JobGroup group) {
    return Optional.ofNullable(group.grace).orElse(ShutdownGrace.NONE);
  }

  /**
   * Opens a timer on the group's time.
   *
   * @hidden
   */
  @Internal
  public static TimerUse timerOf(JobGroup group) {
    return group.plan.timers().get();
  }

  /** Returns the group's name. */
  public String name() {
    return plan.names().group();
  }

  /** Returns this instance's live counters and problems. */
  public JobGroupStatistics statistics() {
    return live;
  }

  /**
   * Reads the source now, on this instance. The other instances read it at their next interval.
   *
   * @return completes once this instance follows a read that began after this call. Fails with that
   *     read, or with an {@link IllegalStateException} if the group is not started
   */
  public CompletionStage<Void> refresh() {
    SourceReader<?> reader = live.reader;
    return reader == null
        ? CompletableFuture.failedStage(notStarted(name()))
        : reader.refresh().thenAccept(_ -> {}).minimalCompletionStage();
  }

  static IllegalStateException notStarted(String group) {
    return new IllegalStateException(
        "Job group %s is not started, so it does not read its source; start it"
            .formatted(Quoted.text(group)));
  }

  /**
   * Deletes all state of a key that has left the source permanently. Call it on any one instance.
   * It reads the source, and waits until the key's instance has noticed the departure. An instance
   * with an older list does not create the record again. Does not block.
   *
   * @return fails like {@link #refresh}, or with an {@link IllegalStateException} if the source
   *     lists the key, or its job still has a holder after two intervals and a TTL
   * @throws InvalidLeaseArgumentException if the key is invalid
   */
  public CompletionStage<Void> retire(String key) {
    Optional<String> fault = plan.names().faultIn(key);
    if (fault.isPresent()) {
      throw new InvalidLeaseArgumentException("key", fault.get());
    }
    // It is never started, so its schedule and task are unused.
    Singleton job = plan.job().apply(key).every(Duration.ofDays(1)).build(_ -> {});
    Duration patience = plan.refreshInterval().multipliedBy(2).plus(plan.settings().ttl());
    return refresh().thenCompose(_ -> retire(key, job, patience.dividedBy(RETIRE_WAIT)));
  }

  private CompletionStage<Void> retire(String key, Singleton job, long retries) {
    SourceReader<?> reader = live.reader;
    if (reader == null) {
      throw notStarted(name());
    }
    if (reader.listing.lists(key)) {
      throw cannotRetire(key, "the source still lists it; remove it there first");
    }
    if (retries < 0) {
      throw cannotRetire(
          key,
          "its job still has a holder, which runs a tick or cannot read the source; try again later");
    }
    return job.retire()
        .thenCompose(
            done -> done ? CompletableFuture.completedStage(null) : retire(key, job, retries - 1));
  }

  private IllegalStateException cannotRetire(String key, String reason) {
    return new IllegalStateException(
        "Cannot retire key %s of job group %s, because %s"
            .formatted(Quoted.text(key), Quoted.text(name()), reason));
  }

  /**
   * Starts after {@link Builder#build} or {@link #stop()}, as soon as all previous ticks have
   * stopped. Does not block. Has no effect if this group is started or closed.
   *
   * @throws IllegalStateException if the provider is closed
   */
  public void start() {
    runs.start();
  }

  /** Like {@link #shutdown()}, but {@link #start()} can follow. */
  public CompletionStage<Void> stop() {
    return runs.stop();
  }

  /** Returns whether this group was started, and has not been stopped or closed since. */
  public boolean isStarted() {
    return runs.isStarted();
  }

  /**
   * Leaves the group asynchronously. Idle keys move immediately, and running ticks have their
   * {@linkplain Builder#shutdownGrace grace}.
   *
   * @return completes when all leases are released
   */
  public CompletionStage<Void> shutdown() {
    return runs.close();
  }

  /** Calls {@link #shutdown()}, and waits as {@link Singleton#close()} does. */
  @Override
  public void close() {
    Duration ttl = plan.settings().ttl();
    grace.close(this::shutdown, ttl, () -> log.closeTimedOut(ttl));
  }

  @Override
  public String toString() {
    return "JobGroup[%s, %s]".formatted(name(), plan.settings().owner());
  }

  /** Configures and starts a group. A job's option applies to each key. Not thread-safe. */
  public static final class Builder<T> {

    /** Divides evenly among one to six instances, and among 10, 12, 15, 20 or 30. */
    private static final int DEFAULT_PARTITIONS = 60;

    private final LeaseProvider provider;
    private final LeaseSettings settings;
    private final GroupNames names;
    private final Callable<? extends Iterable<? extends T>> source;
    private final Function<? super T, String> key;
    private Function<Singleton.Builder, Singleton.Builder> jobOptions = Function.identity();
    private Function<Partitions.Builder, Partitions.Builder> workerOptions = Function.identity();
    private @Nullable Function<? super T, Schedule> schedule;
    private int partitions = DEFAULT_PARTITIONS;
    private Duration refreshInterval = Duration.ofSeconds(10);
    private boolean stopOnJvmShutdown = true;
    private @Nullable Duration grace;
    private @Nullable InstantSource clock;
    private @Nullable ThreadFactory threads;
    private @Nullable Timer timer;
    private RandomGenerator random = RandomIds.SHARED;

    private Builder(
        LeaseProvider provider,
        LeaseSettings settings,
        Callable<? extends Iterable<? extends T>> source,
        Function<? super T, String> key) {
      this.provider = requireNonNull(provider, "provider");
      this.settings = requireNonNull(settings, "settings");
      this.names = new GroupNames(settings.name());
      this.source = requireNonNull(source, "source");
      this.key = requireNonNull(key, "key");
      var unusedAfterItsChecks = worker(partitions);
    }

    private Partitions.Builder worker(int count) {
      return Partitions.builder(provider, settings.withName(names.partitions()), count);
    }

    private Builder<T> forJobs(UnaryOperator<Singleton.Builder> option) {
      var unusedAfterItsChecks = option.apply(Singleton.builder(provider, settings));
      jobOptions = jobOptions.andThen(option);
      return this;
    }

    /**
     * Sets each item's schedule, which is required. Every read of the source calls the function for
     * every item. A changed result has the effect of deploying a job with a changed schedule.
     */
    public Builder<T> schedule(Function<? super T, Schedule> ofItem) {
      this.schedule = requireNonNull(ofItem, "schedule");
      return this;
    }

    /**
     * Sets how often each instance reads the source. The default is 10 s. A key without a record
     * causes one more read, which confirms that it has not been {@linkplain JobGroup#retire
     * retired}.
     *
     * @throws InvalidLeaseArgumentException if the interval is not from a second to a day
     */
    public Builder<T> refreshInterval(Duration interval) {
      if (interval == null
          || interval.compareTo(Duration.ofSeconds(1)) < 0
          || interval.compareTo(Duration.ofDays(1)) > 0) {
        throw new InvalidLeaseArgumentException(
            "refreshInterval", "must be from 1 s to 24 h: " + interval);
      }
      this.refreshInterval = interval;
      return this;
    }

    /**
     * Sets the number of partitions, which all instances must share. The default is 60. A partition
     * needs a lease, but no thread.
     *
     * @throws InvalidLeaseArgumentException unless it is from 1 to {@value Partitions#COUNT_MAX}
     */
    public Builder<T> partitions(int count) {
      var unusedAfterItsChecks = worker(count);
      this.partitions = count;
      return this;
    }

    /** See {@link Singleton.Builder#atLeastOnce}. */
    public Builder<T> atLeastOnce() {
      return forJobs(Singleton.Builder::atLeastOnce);
    }

    /** See {@link Singleton.Builder#maxLateness}. */
    public Builder<T> maxLateness(Duration limit) {
      return forJobs(job -> job.maxLateness(limit));
    }

    /** See {@link Singleton.Builder#timeout}. */
    public Builder<T> timeout(Duration limit) {
      return forJobs(job -> job.timeout(limit));
    }

    /** See {@link Singleton.Builder#shutdownGrace}. It applies to a stop, and not to a move. */
    public Builder<T> shutdownGrace(Duration length) {
      this.grace = ShutdownGrace.checked(length, settings.ttl());
      return forJobs(job -> job.shutdownGrace(length));
    }

    /** See {@link Singleton.Builder#stopOnJvmShutdown}. */
    public Builder<T> stopOnJvmShutdown(boolean stop) {
      this.stopOnJvmShutdown = stop;
      workerOptions = workerOptions.andThen(worker -> worker.stopOnJvmShutdown(stop));
      return forJobs(job -> job.stopOnJvmShutdown(stop));
    }

    /** See {@link Singleton.Builder#interruptOnCancel}. */
    public Builder<T> interruptOnCancel(boolean interrupt) {
      return forJobs(job -> job.interruptOnCancel(interrupt));
    }

    /** See {@link Singleton.Builder#retryInterval}. It also applies to the partitions. */
    public Builder<T> retryInterval(Duration interval) {
      var _ = forJobs(job -> job.retryInterval(interval));
      workerOptions = workerOptions.andThen(worker -> worker.retryInterval(interval));
      return this;
    }

    /** See {@link Singleton.Builder#clock}. */
    public Builder<T> clock(InstantSource wallClock) {
      this.clock = requireNonNull(wallClock, "clock");
      return forJobs(job -> job.clock(wallClock));
    }

    /**
     * See {@link Singleton.Builder#threadFactory}. Each read of the source also gets a thread from
     * it. Without one, a group on virtual time reads on the calling thread.
     */
    public Builder<T> threadFactory(ThreadFactory factory) {
      this.threads = requireNonNull(factory, "factory");
      return forJobs(job -> job.threadFactory(factory));
    }

    /** See {@link Singleton.Builder#timer}. */
    public Builder<T> timer(Timer other) {
      this.timer = requireNonNull(other, "other");
      workerOptions = workerOptions.andThen(worker -> worker.timer(other));
      return forJobs(job -> job.timer(other));
    }

    /** See {@link Partitions.Builder#random}. */
    public Builder<T> random(RandomGenerator generator) {
      this.random = requireNonNull(generator, "generator");
      return this;
    }

    /** Builds the group, and {@linkplain JobGroup#start() starts} it. */
    public JobGroup start(Task<? super T> task) {
      JobGroup group = build(task);
      group.start();
      return group;
    }

    /** Like {@link #start}, for a task that needs no dedicated thread. */
    public JobGroup startAsync(AsyncTask<? super T> task) {
      JobGroup group = buildAsync(task);
      group.start();
      return group;
    }

    /**
     * Returns a group that does nothing until {@link JobGroup#start()}. Spring Boot starts such a
     * bean after the application's other beans.
     *
     * @throws IllegalStateException without a {@link #schedule}
     */
    public JobGroup build(Task<? super T> task) {
      requireNonNull(task, "task");
      return group((job, item) -> job.build(context -> task.run(item.get(), context)));
    }

    /** Like {@link #build}, for a task that needs no dedicated thread. */
    public JobGroup buildAsync(AsyncTask<? super T> task) {
      requireNonNull(task, "task");
      return group((job, item) -> job.buildAsync(context -> task.start(item.get(), context)));
    }

    private JobGroup group(BiFunction<Singleton.Builder, Supplier<T>, Singleton> withTask) {
      if (schedule == null) {
        throw new IllegalStateException(
            "Job group %s has no schedule; call schedule".formatted(Quoted.text(settings.name())));
      }
      // Copied, because this builder may change before a start.
      int count = partitions;
      var ofJobs = jobOptions;
      var ofWorker = workerOptions;
      Timer used = TimerUse.timerOf(provider, timer);
      ThreadContext context = ThreadContext.capture();
      boolean readsOnOwnThread =
          threads == null && TimerDecorator.virtualTimeBehind(used).isEmpty();
      return new JobGroup(
          new GroupPlan<T>(
              provider,
              settings,
              names,
              count,
              source,
              key,
              schedule,
              refreshInterval,
              clock == null ? JobOptions.defaultClock(used) : clock,
              TimerUse.of(used),
              random,
              context,
              readsOnOwnThread ? context.daemons("job-group-" + settings.name()) : threads,
              stopOnJvmShutdown,
              () -> ofWorker.apply(worker(count)),
              it -> ofJobs.apply(Singleton.builder(provider, settings.withName(names.job(it)))),
              withTask),
          grace,
          used);
    }
  }
}
