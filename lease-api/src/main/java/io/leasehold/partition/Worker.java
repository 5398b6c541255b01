package io.leasehold.partition;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.concurrent.RunningRecipe;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.concurrent.Stop;
import io.leasehold.internal.partition.LeaseNames;
import io.leasehold.internal.partition.Registration;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.TimerDecorator;
import io.leasehold.partition.GroupView.Peer;
import io.leasehold.partition.GroupView.Ranked;
import io.leasehold.singleton.Singleton;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One worker's lifecycle: registers, follows the group, and competes for the partitions of its
 * {@link Share}. Exclusion rests on the partitions' leases alone, never on the plan. Private
 * methods run on the event queue.
 *
 * <p>Events only make the worker act sooner. Every tick compares the wanted state with the actual
 * one, so a dropped event causes no more than a delay.
 */
final class Worker implements PartitionStatistics, RunningRecipe {

  /** Lets one plan cover a burst of events, such as a page of the watch's initial state. */
  private static final Duration PLAN_DELAY = Duration.ofMillis(10);

  /** Returns a builder for the singleton of a lease. Called by one thread at a time. */
  interface Singletons {
    Singleton.Builder builder(LeaseSettings settings, SingletonListener listener);
  }

  final Slots slots;
  final WorkerLog log;

  private record Problems(List<Integer> failing, List<Integer> unowned, boolean backingOff) {
    static final Problems NONE = new Problems(List.of(), List.of(), false);
  }

  private final LeaseSettings settings;
  private final Registration registration;
  private final LeaseNames names;
  private final String id;
  private final Timer timer;
  private final boolean stopsAtExit;
  private final WorkerClock clock;
  private final Periodic ticks;
  private final GroupView view;
  private final ColdStart coldStart;
  private final Founding founding;
  private final Share share;
  private final Membership membership;
  private final EventQueue events = new EventQueue();
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private volatile Optional<Handle> handle = Optional.empty();
  private volatile Problems problems = Problems.NONE;
  private @Nullable GroupWatch watch;
  private @Nullable Successors successors;
  private Breaker.State loggedState = Breaker.State.HEALTHY;

  /**
   * The tick from which the scheduled {@link #rebalance} is presumed dropped and may be scheduled
   * again; zero if none is scheduled.
   */
  private long planDeadline;

  private boolean begun;
  private boolean joining;
  private boolean closing;

  /**
   * @param settings the group's name, and this worker's id as the owner
   * @param withTask builds a partition's singleton with its task
   */
  Worker(
      LeaseSettings settings,
      Registration registration,
      Singletons singletons,
      BiFunction<Integer, Singleton.Builder, Singleton> withTask,
      Duration retryInterval,
      Timer timer,
      boolean stopsAtExit) {
    this.stopsAtExit = stopsAtExit;
    this.settings = settings;
    this.registration = registration;
    this.names = new LeaseNames(settings.name());
    this.id = settings.owner();
    this.timer = timer;
    this.clock = new WorkerClock(settings.ttl(), retryInterval);
    this.ticks = new Periodic(timer, clock.tick, () -> events.execute(this::tick));
    this.coldStart = new ColdStart(registration.count());
    this.view = new GroupView(names, registration);
    this.log = new WorkerLog(settings.name(), timer);
    LeaseSettings shared = settings.withValue(registration.scheme());
    this.slots =
        new Slots(
            (number, listener) ->
                withTask.apply(
                    number, singletons.builder(shared.withName(names.partition(number)), listener)),
            log,
            clock,
            events::execute,
            new SlotChanges());
    this.founding = new Founding(id, registration.count(), view, clock);
    this.share = new Share(id, registration, names, view, slots, clock, log);
    this.membership =
        new Membership(settings, singletons, log, events::execute, this::changed, this::withdraw);
  }

  /** Joins the group. Throws if the provider is closed or cannot watch. */
  void begin(LeaseProvider provider, Handle of) {
    handle = Optional.of(of);
    LeaseInspector inspector = provider.inspector();
    var unusedHandle =
        provider.lease(
            settings
                .withName(names.worker(id))
                .withValue(registration.text())); // fails if the provider is closed
    GroupWatch opened =
        new GroupWatch(
            inspector, names, events::execute, this::observed, log::watchRestarted, this::denied);
    opened.open();
    // Register now, so that this hook runs before those of the worker's singletons.
    Subscription hook = RunningWork.add(provider, this);
    var _ = closed.thenRun(hook::close);
    events.execute(() -> {
      begun = true;
      watch = opened;
      successors =
          new Successors(
              number -> inspector.find(names.partition(number)),
              slots::close,
              clock,
              timer,
              events::execute);
      subscriptions.add(opened);
      ticks.start();
      if (closing) {
        leave();
      } else if (coldStart.pause().isZero() || view.hasWorkers()) {
        register();
      } else {
        Timer.Cancellable wait =
            timer.schedule(coldStart.pause(), () -> events.execute(this::register));
        subscriptions.add(wait::cancel);
        opened.ifEmpty(this::register);
      }
    });
  }

  /**
   * Registers this worker, after which the other workers assign partitions to it. In a large group,
   * this is therefore delayed until the watch has reported all held partitions, the group turns out
   * to be empty, or {@link ColdStart#pause()} has elapsed.
   */
  private void register() {
    if (begun) {
      joining = true;
      announce();
    }
  }

  private void announce() {
    try {
      if (closing) {
        membership.release();
      } else {
        membership.announce(
            registration.withCap(share.breaker.cap()),
            !share.breaker.isHealthy(),
            share.probation.awaitingThisWorker());
      }
    } catch (IllegalStateException providerClosed) {
      close();
    }
  }

  /** Leaves the group, whatever the cause. */
  @Override
  public CompletionStage<Void> stop(Stop request) {
    if (request.deadline() == Stop.Deadline.AFTER_REAL_GRACE) {
      // Leaving stops the singletons before their own hooks can omit a grace.
      slots.singletons().map(Singleton::graceOf).forEach(ShutdownGrace::beforeBlockingStop);
    }
    events.execute(this::close);
    return closed();
  }

  /** Each partition's singleton makes the provider wait for its own task. */
  @Override
  public CompletionStage<Void> workEnded() {
    return CompletableFuture.completedStage(null);
  }

  /** Ends a worker whose {@link #begin} has failed, which closes its timer. */
  void abandon() {
    closed.complete(null);
  }

  @Override
  public Optional<Handle> handle() {
    return handle;
  }

  @Override
  public boolean isInRealTime() {
    return TimerDecorator.virtualTimeBehind(timer).isEmpty();
  }

  @Override
  public boolean stopsAtExit() {
    return stopsAtExit;
  }

  @Override
  public boolean runsTask() {
    return !slots.held().isEmpty();
  }

  @Override
  public CompletionStage<Void> closed() {
    return closed.minimalCompletionStage();
  }

  /**
   * Returns a partition's worker. A {@linkplain Founding founder} looks at its own tasks first,
   * because its watch may not have reported their partitions yet.
   */
  Optional<PartitionOwner> ownerOf(int partition) {
    OptionalLong token = founding.isActive() ? slots.token(partition) : OptionalLong.empty();
    return token.isPresent()
        ? Optional.of(
            new PartitionOwner(LeaseNames.ownerOf(id), registration.value(), token.getAsLong()))
        : view.ownerOf(partition);
  }

  @Override
  public int workers() {
    return view.ranked().size();
  }

  @Override
  public int stopping() {
    return slots.stopping();
  }

  @Override
  public long taskStarts() {
    return slots.starts();
  }

  @Override
  public long taskFailures() {
    return slots.failures();
  }

  @Override
  public List<Integer> failing() {
    return problems.failing();
  }

  @Override
  public List<Integer> stuck() {
    return slots.stuck();
  }

  @Override
  public boolean backingOff() {
    return problems.backingOff();
  }

  @Override
  public List<Integer> unowned() {
    return problems.unowned();
  }

  private void observed(LeaseEvent event) {
    if (closing) {
      return;
    }
    if (share.apply(event)) {
      if (view.hasWorkers() && !names.workerIn(event.name()).isEmpty()) {
        // Registering also confirms to a newer worker with the same owner that this one is alive,
        // without waiting for the next plan.
        register();
      }
      changed();
    }
    if (view.holders.held() > 0 && founding.tryBegin(event.kind() == LeaseEvent.Kind.GRANTED)) {
      found();
    }
  }

  private void found() {
    share.planAsFounder(view.ranked());
    adjustWatch();
    schedulePlan(PLAN_DELAY);
  }

  private void adjustWatch() {
    if (closing || watch == null || !founding.isActive()) {
      return;
    }
    try {
      watch.includePartitions(founding.mayRead());
    } catch (IllegalStateException providerClosed) {
      close();
    }
    if (founding.mayRead() && watch.isComplete()) {
      founding.end();
      share.invalidate();
    }
  }

  private void tick() {
    clock.advance();
    slots.reconcile();
    if (closing) {
      leave();
      return;
    }
    if (clock.now() > clock.ticks(coldStart.pause())) {
      register();
    }
    if (founding.isActive()) {
      founding.progressed(share.unstarted());
    }
    share.tick(
        isRegistered()
            && !founding.isActive()
            && view.conflict().isEmpty()
            && !view.isHeldUnderOtherScheme());
    problems = new Problems(share.failing(), share.unowned(), share.breaker.isBackingOff());
    changed();
    if (watch != null) {
      watch.findMissedReleases();
      if (clock.now() % clock.ttl == 0 && !founding.isActive()) {
        watch.audit();
      }
    }
  }

  private void changed() {
    if (closing) {
      finishIfStopped();
    } else if (joining && clock.now() >= planDeadline) {
      schedulePlan(PLAN_DELAY);
    }
  }

  private void schedulePlan(Duration delay) {
    planDeadline = clock.now() + clock.ticks(delay) + clock.ttl;
    var _ = timer.schedule(delay, () -> events.execute(this::rebalance));
  }

  /**
   * Returns whether the watch has reported this worker's current registration. The partitions'
   * names sort earlier, so the watch has then reported them too.
   */
  private boolean isRegistered() {
    OptionalLong token = membership.token();
    return token.isPresent() && view.hasWorker(id, token.getAsLong());
  }

  private void rebalance() {
    planDeadline = 0;
    announce();
    adjustWatch();
    if (closing || !isRegistered()) {
      return;
    }
    Optional<Peer> conflict = view.conflict();
    if (conflict.isPresent()) {
      log.conflict(registration.count(), conflict.get());
      withdraw();
      return;
    }
    List<Ranked> workers = view.ranked();
    Duration pause = coldStart.nextPause(workers.size(), view.holders.held() > 0);
    if (pause.isZero()) {
      pause = coldStart.nextWait(workers.size(), founding.isActive() ? 0 : view.holders.held());
    }
    if (!pause.isZero()) {
      schedulePlan(pause);
      return;
    }
    try {
      if (founding.mayBegin() && view.holders.held() == 0) {
        share.requestFirst(workers);
        return;
      }
      var _ = founding.tryBegin(false);
      offer(founding.isActive() ? share.reconcileAsFounder(workers) : share.reconcile(workers));
    } catch (IllegalStateException providerClosed) {
      close();
    }
    if (loggedState != share.breaker.state()) {
      announce();
      loggedState = share.breaker.state();
      log.breakerChanged(loggedState);
    }
  }

  private void offer(Set<Integer> partitions) {
    if (successors != null) {
      double held = share.plan().own().length + partitions.size();
      successors.offer(partitions, share.plan().workers(), held / registration.count());
    }
  }

  /**
   * Makes way for the other workers, which would keep assigning partitions to a registered one. The
   * next plan asks for a new registration.
   */
  private void denied() {
    membership.release();
    withdraw();
  }

  private void withdraw() {
    share.withdraw();
    offer(Set.of());
  }

  private void close() {
    if (!closing) {
      closing = true;
      if (begun) {
        Plan last = share.plan();
        leave();
        // Log last, so that a failing log handler cannot prevent the hand-over.
        log.leaving(last);
      }
    }
  }

  /**
   * Releases the worker's lease first, so that successors queue while the tasks stop. Idempotent.
   */
  private void leave() {
    problems = Problems.NONE;
    subscriptions.forEach(Subscription::close);
    subscriptions.clear();
    announce();
    withdraw();
    finishIfStopped();
  }

  private void finishIfStopped() {
    if (slots.isEmpty() && membership.isReleased()) {
      events.defer(() -> {
        ticks.cancel();
        closed.complete(null);
      });
    }
  }

  private final class SlotChanges implements Slots.Changes {
    @Override
    public void changed(int partition, boolean started) {
      share.slotChanged(partition, started);
      Worker.this.changed();
    }

    @Override
    public void ended(int partition, boolean failed, long lasted) {
      share.taskEnded(partition, failed, lasted);
    }
  }
}
