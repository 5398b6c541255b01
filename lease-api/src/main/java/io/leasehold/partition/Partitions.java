package io.leasehold.partition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.leasehold.Internal;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.Restartable;
import io.leasehold.internal.concurrent.RunningRecipe.Handle;
import io.leasehold.internal.concurrent.Stop;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.partition.LeaseNames;
import io.leasehold.internal.partition.Registration;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.time.TimerUse;
import io.leasehold.singleton.Singleton;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * One worker in a group that shares numbered partitions. Each partition's task runs on one worker
 * at a time, under its own lease and fencing token. Thread-safe.
 *
 * <ul>
 *   <li>The workers' loads differ by at most one, unless a cap prevents it. A join or leave moves
 *       the fewest partitions that restore this balance.
 *   <li>A partition moves only after its task has stopped, for which the task has a {@linkplain
 *       Builder#shutdownGrace grace}. A dead worker's partitions move when its leases expire.
 *   <li>A task whose lease is lost is interrupted immediately. Until it stops it can overlap with
 *       its successor, so {@linkplain io.leasehold.fencing fence} reads and writes with the
 *       {@linkplain PartitionContext#fencingToken() token}.
 *   <li>Closing this worker or its provider stops the tasks, and then releases their partitions. So
 *       does the JVM's exit.
 * </ul>
 *
 * <p>There is no coordinator. Each worker holds {@code <name>/workers/<id>}, watches {@code
 * <name>/}, computes the same assignment, and competes for its {@code <name>/partitions/<n>}. The
 * oldest worker's count applies; a worker with another count holds nothing and logs a warning.
 *
 * <p>Listings can show two more leases. A worker holds {@code <name>/failing/<id>} while all its
 * tasks fail. It briefly holds {@code <name>/present/<id>} when another worker joins with the same
 * owner, so that the group does not mistake that join for a restart after a crash.
 *
 * <p>With a TTL of 10 s and the default retry interval, faults have these effects:
 *
 * <ul>
 *   <li>If one task throws three times in a row, its worker leaves that partition to the others for
 *       at least 32 s. The partition can resume up to 64 s after the cause has ended.
 *   <li>If all tasks of one worker throw three times, it gives up its share, and tries one
 *       partition every 32 to 256 s, which cancels that task elsewhere. One success restores the
 *       share.
 *   <li>A cancelled task that does not stop keeps its partition.
 *   <li>If a worker takes no share, workers below their cap adopt its partitions after 10 to 16 s,
 *       or later in a large group.
 *   <li>A process that crashes and restarts with the same owner gets no running partition for 20 s.
 *       A crash loop can leave its share idle that long per crash, until the group detects it.
 * </ul>
 *
 * <p>A task or process that lasts more than six TTLs before each failure does not count as failing
 * repeatedly. If the healthy workers' caps add up to less than the partition count, a failing
 * worker keeps the partitions that they cannot adopt.
 *
 * <p>A group has up to 16,384 partitions, and a worker's value up to 960 bytes. A new group of
 * 1,000 or more partitions first waits for its workers, for 4 to 20 s if it has 10,000. Later moves
 * are rate-limited, and can each leave a partition idle briefly. Many workers need time to learn
 * all owners. Until then, an empty {@link #ownerOf} means unknown, and no work moves away from a
 * failing worker.
 */
public final class Partitions implements AutoCloseable {

  /** The maximum number of partitions in a group. */
  public static final int COUNT_MAX = 16_384;

  /** The maximum length of a worker's value, in UTF-8 bytes. */
  public static final int VALUE_BYTES_MAX = 960;

  private final LeaseSettings settings;
  private final int count;
  private final WorkerRuns workers = new WorkerRuns();
  private final Restartable runs;

  private final ShutdownGrace grace;

  private Partitions(Builder options, Supplier<Worker> newWorker) {
    LeaseProvider provider = options.provider;
    this.settings = options.settings;
    this.count = options.count;
    this.grace =
        ShutdownGrace.ofAll(
            options.grace,
            options.timer,
            () ->
                workers.latest().stream()
                    .flatMap(worker -> worker.slots.singletons())
                    .map(Singleton::graceOf));
    this.runs = new Restartable(settings.name(), () -> begin(newWorker.get(), provider));
  }

  private Restartable.Run begin(Worker worker, LeaseProvider provider) {
    workers.add(worker);
    try {
      worker.begin(provider, new Handle(this, runs));
    } catch (RuntimeException e) {
      worker.abandon();
      throw e;
    }
    return () -> worker.stop(Stop.CLOSE);
  }

  /**
   * Returns the grace, or none for a mock.
   *
   * @hidden
   */
  @Internal
  public static ShutdownGrace graceOf(Partitions worker) {
    return Optional.ofNullable(worker.grace).orElse(ShutdownGrace.NONE);
  }

  /**
   * Returns a builder.
   *
   * @param provider must support values and watches; not closed by the worker
   * @param settings the group's name, this worker's owner and value, and the TTL. Several workers
   *     may have the same owner
   * @param count the number of partitions, from 1 to {@value #COUNT_MAX}
   * @throws InvalidLeaseArgumentException if the count is invalid, the name, owner or value is too
   *     long, or the settings ask for reclaim
   */
  public static Builder builder(LeaseProvider provider, LeaseSettings settings, int count) {
    return new Builder(provider, settings, count);
  }

  /**
   * Returns a key's partition: the CRC-32 of its UTF-8 bytes, as an unsigned number, modulo {@code
   * count}. This mapping never changes, and producers in any language can compute it.
   */
  public static int partitionOf(String key, int count) {
    checkCount(count);
    CRC32 checksum = new CRC32();
    checksum.update(requireNonNull(key, "key").getBytes(UTF_8));
    return (int) (checksum.getValue() % count);
  }

  private static void checkCount(int count) {
    if (count < 1 || count > COUNT_MAX) {
      throw new InvalidLeaseArgumentException(
          "count", "must be from 1 to " + COUNT_MAX + ": " + count);
    }
  }

  /** Returns the group's name. */
  public String name() {
    return settings.name();
  }

  /** Returns the number of partitions. */
  public int count() {
    return count;
  }

  /** Returns the partitions whose task is running here and is not cancelled, in ascending order. */
  public List<Integer> owned() {
    return workers.latest().map(worker -> worker.slots.running()).orElse(List.of());
  }

  /**
   * Returns a partition's worker, without I/O. The result comes from a watch, so it can lag behind
   * a move, and is stale while the store is unreachable or after this worker has stopped. In a
   * large new group, a worker learns the other workers' partitions some seconds after starting its
   * own.
   *
   * @return empty if the partition is free or its worker is leaving, and before the first start
   * @throws InvalidLeaseArgumentException if there is no such partition
   */
  public Optional<PartitionOwner> ownerOf(int partition) {
    if (partition < 0 || partition >= count) {
      throw new InvalidLeaseArgumentException(
          "partition", "must be from 0 to " + (count - 1) + ": " + partition);
    }
    return workers.latest().flatMap(worker -> worker.ownerOf(partition));
  }

  /** Returns the partitions for which {@link #ownerOf} is empty, in ascending order. */
  public List<Integer> unassigned() {
    return IntStream.range(0, count).filter(it -> ownerOf(it).isEmpty()).boxed().toList();
  }

  /** Returns this worker's live counters, which continue across restarts. */
  public PartitionStatistics statistics() {
    return workers;
  }

  /**
   * Joins the group after {@link Builder#build} or {@link #stop()}, with a new id, as soon as all
   * previous tasks have stopped. Does not block. Has no effect if this worker is started or closed.
   *
   * @throws IllegalStateException if the provider is closed
   * @throws UnsupportedOperationException if the provider has no inspector
   */
  public void start() {
    runs.start();
  }

  /**
   * Like {@link #shutdown()}, but {@link #start()} can follow.
   *
   * @return completes when all partitions are released
   */
  public CompletionStage<Void> stop() {
    return runs.stop();
  }

  /**
   * Returns whether this worker was started, and has not been stopped or closed since. Closing only
   * the provider does not change the result.
   */
  public boolean isStarted() {
    return runs.isStarted();
  }

  /**
   * Leaves the group asynchronously: cancels the tasks, and releases each partition once its task
   * has stopped.
   *
   * @return completes when all are released
   */
  public CompletionStage<Void> shutdown() {
    return runs.close();
  }

  /**
   * Calls {@link #shutdown()} and waits for up to the TTL, plus the {@linkplain
   * Builder#shutdownGrace grace} if a task uses it. A task that is still running then keeps its
   * partition until it stops. Does not wait if called from a task or its cancellation actions; a
   * later stage of an {@link AsyncPartitionTask} must call {@link #shutdown()} instead. An
   * interrupt is preserved and does not shorten the wait. Idempotent; never throws.
   */
  @Override
  public void close() {
    grace.close(
        this::shutdown,
        settings.ttl(),
        () ->
            workers.latest().ifPresent(it -> it.log.closeTimedOut(it.stopping(), settings.ttl())));
  }

  @Override
  public String toString() {
    return "Partitions[%s, %s, %s of %s]"
        .formatted(name(), settings.owner(), owned().size(), count);
  }

  /** Configures and starts a worker. Not thread-safe. */
  public static final class Builder {

    private final LeaseProvider provider;
    private final LeaseSettings settings;
    private final int count;
    private int cap;
    private int priority;
    private Duration retryInterval = Duration.ofSeconds(5);
    private boolean interruptOnCancel = true;
    private boolean stopOnJvmShutdown = true;
    private @Nullable Duration grace;
    private @Nullable ThreadFactory threads;
    private @Nullable Timer timer;
    private RandomGenerator random = RandomIds.SHARED;

    private Builder(LeaseProvider provider, LeaseSettings settings, int count) {
      this.provider = requireNonNull(provider, "provider");
      this.settings = requireNonNull(settings, "settings");
      checkCount(count);
      this.count = count;
      this.cap = count;
      checkLength(
          "owner", settings.owner(), LeaseLimits.OWNER_BYTES_MAX - LeaseNames.SUFFIX_LENGTH);
      String suffix = new LeaseNames("").worker(LeaseNames.workerId(settings.owner(), 0));
      checkLength(
          "name", settings.name(), LeaseLimits.NAME_BYTES_MAX - suffix.getBytes(UTF_8).length);
      checkLength("value", settings.value(), VALUE_BYTES_MAX);
      if (settings.reclaim()) {
        throw new InvalidLeaseArgumentException(
            "reclaim",
            "is not supported, because a partition is never taken by force; turn it off");
      }
    }

    private static void checkLength(String field, String text, int bytesMax) {
      int bytes = text.getBytes(UTF_8).length;
      if (bytes > bytesMax) {
        throw new InvalidLeaseArgumentException(
            field,
            "must have at most %s bytes of UTF-8 for partitions: has %s bytes"
                .formatted(bytesMax, bytes));
      }
    }

    /**
     * Limits this worker's partitions; there is no limit by default. Partitions for which no worker
     * has room stay {@linkplain #unassigned() unassigned}, with a warning. A worker with a cap of
     * zero only looks up owners.
     *
     * @throws InvalidLeaseArgumentException if the cap is negative
     */
    public Builder maxPerWorker(int max) {
      if (max < 0) {
        throw new InvalidLeaseArgumentException("maxPerWorker", "must not be negative: " + max);
      }
      this.cap = Math.min(max, count);
      return this;
    }

    /**
     * Sets this worker's priority; the default is 0. If the partitions do not divide evenly, the
     * highest priorities get the remainder, and among equals the oldest workers. With one
     * partition, the worker with the highest priority is therefore the preferred leader.
     */
    public Builder priority(int value) {
      this.priority = value;
      return this;
    }

    /**
     * Sets the delay before a task that ended or failed starts again, and before a failed acquire
     * is retried. The default is 5 s. Each delay varies by up to 20 %.
     *
     * @throws InvalidLeaseArgumentException if the interval is null, zero or negative
     */
    public Builder retryInterval(Duration interval) {
      if (interval == null || interval.isNegative() || interval.isZero()) {
        throw new InvalidLeaseArgumentException("retryInterval", "must be positive: " + interval);
      }
      this.retryInterval = interval;
      return this;
    }

    /**
     * Sets how long a cancelled task has to finish its step when its partition moves, the worker
     * stops, the provider closes, or the JVM exits. The default is 20 s, and zero interrupts
     * immediately. All tasks get their grace concurrently, and it works {@linkplain
     * Singleton.Builder#shutdownGrace as a singleton's does}.
     *
     * @throws IllegalArgumentException if the grace is null or negative, or over 24 h together with
     *     the TTL
     */
    public Builder shutdownGrace(Duration grace) {
      this.grace = ShutdownGrace.checked(grace, settings.ttl());
      return this;
    }

    /**
     * Sets whether the JVM's exit stops this worker, {@linkplain
     * Singleton.Builder#stopOnJvmShutdown as for a singleton}. The default is true.
     */
    public Builder stopOnJvmShutdown(boolean stop) {
      this.stopOnJvmShutdown = stop;
      return this;
    }

    /**
     * Sets whether a task's thread is ever interrupted. The default is true: a loss of the lease
     * and the end of the {@linkplain #shutdownGrace grace} interrupt it.
     *
     * <p>With false, the task must end by itself, {@linkplain Singleton.Builder#interruptOnCancel
     * as a singleton's must}: call {@link PartitionContext#checkAlive()} between steps, and give
     * every call and wait a timeout. The partition moves only after the task has ended, unless its
     * lease is lost.
     *
     * <p>The option has no effect on an {@link AsyncPartitionTask}, which is never interrupted.
     */
    public Builder interruptOnCancel(boolean interrupt) {
      this.interruptOnCancel = interrupt;
      return this;
    }

    /**
     * Sets the factory for task threads. The default creates daemon threads with the context class
     * loader of the caller of {@link #build} or {@link #start}, and no inheritable thread-locals.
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
     * Sets the timer, which the worker does not close. The default is a real-time timer whose
     * threads all recipes share, or on virtual time the node's. A worker acts 10 ms after a change,
     * so a test on virtual time must advance it.
     */
    public Builder timer(Timer other) {
      this.timer = requireNonNull(other, "other");
      return this;
    }

    /** Sets the source of the worker's id and of retry jitter. Give each worker its own seed. */
    public Builder random(RandomGenerator generator) {
      this.random = requireNonNull(generator, "generator");
      return this;
    }

    /**
     * Joins the group, and runs the task of each assigned partition on its own thread.
     *
     * @throws IllegalStateException if the provider is closed
     * @throws UnsupportedOperationException if the provider has no inspector
     */
    public Partitions start(PartitionTask task) {
      Partitions partitions = build(task);
      partitions.start();
      return partitions;
    }

    /** Like {@link #start}, for tasks that need no dedicated threads. */
    public Partitions startAsync(AsyncPartitionTask task) {
      Partitions partitions = buildAsync(task);
      partitions.start();
      return partitions;
    }

    /**
     * Returns a worker that does nothing until {@link Partitions#start()}. Spring Boot starts such
     * a bean after the application's other beans.
     */
    public Partitions build(PartitionTask task) {
      requireNonNull(task, "task");
      ThreadFactory factory = threads;
      boolean interrupt = interruptOnCancel;
      ThreadContext captured = ThreadContext.capture();
      return build((number, singleton) ->
          singleton
              .interruptOnCancel(interrupt)
              .threadFactory(
                  factory != null
                      ? factory
                      : captured.daemons("partition-" + settings.name() + "-" + number))
              .build(
                  context -> task.run(new TaskContext(context, settings.name(), number, count))));
    }

    /** Like {@link #build}, for tasks that need no dedicated threads. */
    public Partitions buildAsync(AsyncPartitionTask task) {
      requireNonNull(task, "task");
      return build((number, singleton) ->
          singleton.buildAsync(
              context -> task.start(new TaskContext(context, settings.name(), number, count))));
    }

    private Partitions build(BiFunction<Integer, Singleton.Builder, Singleton> withTask) {
      // Copied, because this builder may change before a start.
      Builder copy =
          new Builder(provider, settings, count)
              .maxPerWorker(cap)
              .priority(priority)
              .retryInterval(retryInterval)
              .stopOnJvmShutdown(stopOnJvmShutdown)
              .random(random);
      copy.timer = TimerUse.timerOf(provider, timer);
      copy.grace = grace;
      Supplier<TimerUse> timers = TimerUse.of(copy.timer);
      return new Partitions(copy, () -> copy.worker(withTask, timers.get()));
    }

    private Worker worker(
        BiFunction<Integer, Singleton.Builder, Singleton> withTask, TimerUse use) {
      Timer used = use.timer();
      Duration retry = retryInterval;
      SplittableRandom jitter = new SplittableRandom(random.nextLong());
      Worker worker =
          new Worker(
              settings.withOwner(LeaseNames.workerId(settings.owner(), random.nextLong())),
              new Registration(count, cap, priority, settings.value()),
              (lease, listener) ->
                  Singleton.builder(provider, lease)
                      .listener(listener)
                      .retryInterval(retry)
                      .stopOnJvmShutdown(stopOnJvmShutdown)
                      .timer(used)
                      .random(jitter.split()),
              (number, singleton) ->
                  withTask.apply(
                      number, grace == null ? singleton : singleton.shutdownGrace(grace)),
              retry,
              used,
              stopOnJvmShutdown);
      var _ = worker.closed().thenRun(use.close());
      return worker;
    }
  }
}
