package io.leasehold.group;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.RunningRecipe;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.concurrent.Stop;
import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.TimerDecorator;
import io.leasehold.internal.time.TimerUse;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * One start of a group. It keeps a job for each valid key of the partitions that its worker holds.
 * The partitions only spread the keys: exclusion rests on each job's own lease, so a partition can
 * move while one of its ticks still runs. Private methods run on the event queue, except for {@link
 * #hold}.
 */
final class GroupRun<T> implements RunningRecipe {

  /** Short, because a partition's task that lasts a TTL counts as a success. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  final SourceReader<T> reader;

  private final GroupPlan<T> plan;
  private final Handle handle;
  private final LiveJobs live;
  private final GroupLog log;
  private final TimerUse timer;
  private final Partitions worker;
  private final SplittableRandom random;
  private final EventQueue events = new EventQueue();
  private final Set<Share> shares = new LinkedHashSet<>();
  private final List<Periodic> periodic = new ArrayList<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private boolean stopped;

  /** Ends a partition's task, whose jobs have logged their own exceptions. */
  private static final class AllKeysFailException extends Exception {
    private static final long serialVersionUID = 1;

    AllKeysFailException() {
      super("All keys of the partition fail on this instance", null, false, false);
    }
  }

  GroupRun(GroupPlan<T> plan, Handle handle, LiveJobs live, GroupLog log) {
    this.plan = plan;
    this.handle = handle;
    this.live = live;
    this.log = log;
    this.random = new SplittableRandom(plan.random().nextLong());
    this.worker = plan.worker().get().random(random.split()).buildAsync(this::hold);
    this.timer = plan.timers().get();
    this.reader = new SourceReader<>(plan, log, timer.timer(), events, this::follow);
  }

  void begin() {
    // Before the worker and the jobs, so that a closing provider stops this first.
    Subscription hook = RunningWork.add(plan.provider(), this);
    var _ = closed.thenRun(hook::close).thenRun(timer.close());
    events.execute(() -> {
      if (!stopped) {
        live.reader = reader;
        repeat(plan.refreshInterval(), reader::read);
        repeat(CHECK_INTERVAL, () -> List.copyOf(shares).forEach(Share::check));
        reader.read();
      }
    });
  }

  private void repeat(Duration interval, Runnable event) {
    periodic.add(new Periodic(timer.timer(), interval, () -> events.execute(event)).start());
  }

  /** Joins only now, because an instance without a listing would keep its partitions idle. */
  private void follow() {
    shares.forEach(Share::update);
    try {
      worker.start();
    } catch (RuntimeException failure) {
      log.cannotJoin(failure);
    }
  }

  private CompletionStage<?> hold(PartitionContext context) {
    Share share = new Share(context.partition());
    events.execute(() -> {
      if (!stopped && !context.isCancelled()) {
        shares.add(share);
        share.update();
      }
    });
    context.onCancel(() -> {
      events.execute(share::leave);
      share.ended.complete(null);
    });
    return share.ended;
  }

  /** The jobs of one partition, during one run of its task. */
  private final class Share {
    private final int partition;
    private final Map<String, KeyJob<T>> jobs = new LinkedHashMap<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    Share(int partition) {
      this.partition = partition;
    }

    /** A job with a new schedule is replaced. Its successor waits for any running tick. */
    void update() {
      Map<String, Listing.Entry<T>> wanted = reader.listing.of(partition);
      for (KeyJob<T> running : List.copyOf(jobs.values())) {
        Listing.Entry<T> entry = wanted.get(running.key);
        if (entry != null && entry.revision() == running.entry.revision()) {
          running.entry = entry;
        } else {
          jobs.remove(running.key);
          finish(running);
        }
      }
      wanted.forEach((key, entry) -> {
        if (!jobs.containsKey(key)) {
          plan.context().run(() -> start(key, entry));
        }
      });
    }

    private void start(String key, Listing.Entry<T> entry) {
      try {
        KeyJob<T> next = new KeyJob<>(key, entry, plan, random.split(), reader, log);
        live.add(next); // first, because its tick may close the group immediately
        try {
          next.job.start();
        } catch (RuntimeException failure) {
          live.remove(next);
          throw failure;
        }
        jobs.put(key, next);
      } catch (RuntimeException failure) {
        log.jobFailed(key, "cannot start, and retries after the next read", failure);
      }
    }

    /** Neither one failing key nor a paused one says anything about this instance. */
    void check() {
      if (jobs.values().stream().allMatch(it -> it.failsHere() || it.isPaused())
          && jobs.values().stream().filter(KeyJob::failsHere).count() > 1) {
        Exception failure = new AllKeysFailException();
        leave();
        events.defer(() -> ended.completeExceptionally(failure));
      }
    }

    void leave() {
      if (shares.remove(this)) {
        jobs.values().forEach(GroupRun.this::finish);
      }
    }
  }

  private void finish(KeyJob<T> leaving) {
    var _ = Singleton.stopAfterTick(leaving.job).thenRun(() -> live.remove(leaving));
  }

  @Override
  public CompletionStage<Void> stop(Stop request) {
    events.execute(() -> {
      if (!stopped) {
        stopped = true;
        live.reader = null;
        periodic.forEach(Periodic::cancel);
        reader.stop(JobGroup.notStarted(plan.names().group()));
        List.copyOf(shares).forEach(Share::leave);
        // Outside the queue, because a cancellation runs application code.
        events.defer(this::shutDown);
      }
    });
    return closed();
  }

  private void shutDown() {
    Stream<CompletionStage<Void>> left = Stream.of(worker.shutdown());
    var _ =
        Futures.allOf(Stream.concat(left, live.singletons().map(Singleton::shutdown)))
            .thenRun(() -> closed.complete(null));
  }

  /** Each job makes the provider wait for its own tick. */
  @Override
  public CompletionStage<Void> workEnded() {
    return CompletableFuture.completedStage(null);
  }

  @Override
  public boolean runsTask() {
    return false;
  }

  @Override
  public CompletionStage<Void> closed() {
    return closed.minimalCompletionStage();
  }

  @Override
  public Optional<Handle> handle() {
    return Optional.of(handle);
  }

  @Override
  public boolean isInRealTime() {
    return TimerDecorator.virtualTimeBehind(timer.timer()).isEmpty();
  }

  @Override
  public boolean stopsAtExit() {
    return plan.stopsAtExit();
  }
}
