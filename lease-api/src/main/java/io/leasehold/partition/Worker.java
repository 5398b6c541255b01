package io.leasehold.partition;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.concurrent.EventQueue;
import io.leasehold.partition.GroupView.Peer;
import io.leasehold.partition.GroupView.Ranked;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.SingletonListener;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One worker's lifecycle: registers, follows the group, and competes for the partitions that the
 * plan assigns to it. Exclusion rests on the partitions' leases alone, never on the plan. Private
 * methods run on the event queue.
 */
final class Worker implements PartitionStatistics {

  /** Lets one plan cover a burst of events, such as a page of the watch's initial state. */
  private static final Duration PLAN_DELAY = Duration.ofMillis(10);

  /** Returns a builder for the singleton of a lease. Called by one thread at a time. */
  interface Singletons {
    Singleton.Builder builder(LeaseSettings settings, SingletonListener listener);
  }

  final GroupView view;
  final Slots slots;
  final WorkerLog log;

  private final LeaseSettings settings;
  private final Registration registration;
  private final LeaseNames names;
  private final String id;
  private final Singletons singletons;
  private final Timer timer;
  private final ColdStart coldStart;
  private final EventQueue events = new EventQueue();
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private Plan plan = Plan.NONE;

  /** Whether something has happened that the plan did not foresee. */
  private boolean stale = true;

  private @Nullable Singleton membership;

  /** The grant of this worker's own lease, while it lasts. */
  private @Nullable SingletonContext registered;

  private boolean begun;
  private boolean planScheduled;
  private boolean closing;
  private boolean hasLeft;

  /**
   * @param settings the group's name, and this worker's id as the owner
   * @param startTask starts a partition's task on the given singleton
   */
  Worker(
      LeaseSettings settings,
      Registration registration,
      Singletons singletons,
      BiFunction<Integer, Singleton.Builder, Singleton> startTask,
      Timer timer) {
    this.settings = settings;
    this.registration = registration;
    this.names = new LeaseNames(settings.name());
    this.id = settings.owner();
    this.singletons = singletons;
    this.timer = timer;
    this.coldStart = new ColdStart(registration.count());
    this.view = new GroupView(names, registration);
    this.log = new WorkerLog(settings.name(), timer);
    LeaseSettings shared = settings.withValue(registration.scheme());
    this.slots =
        new Slots(
            (number, listener) ->
                startTask.apply(
                    number, singletons.builder(shared.withName(names.partition(number)), listener)),
            log,
            timer,
            events::execute,
            this::slotChanged);
  }

  /** Joins the group. Throws if the provider is closed or cannot watch. */
  void begin(LeaseProvider provider) {
    LeaseInspector inspector = provider.inspector();
    var unusedHandle = provider.lease(ownLease()); // fails if the provider is closed
    Subscription watch =
        inspector.watchPrefix(names.prefix(), it -> events.execute(() -> observed(it)));
    Subscription hook = provider.beforeClose(this::stopWork); // runs before the singletons' hooks
    events.execute(
        () -> {
          begun = true;
          subscriptions.addAll(List.of(watch, hook));
          if (closing) {
            leave();
          } else if (coldStart.pause().isZero() || view.hasWorkers()) {
            register();
          } else {
            Timer.Cancellable wait =
                timer.schedule(coldStart.pause(), () -> events.execute(this::register));
            subscriptions.add(wait::cancel);
          }
        });
  }

  /**
   * The others release partitions as soon as they see this worker. In a large group it therefore
   * registers once the watch has reached the workers' leases, or after a pause if there are none.
   */
  private void register() {
    if (!begun || closing || membership != null) {
      return;
    }
    try {
      membership =
          singletons.builder(ownLease(), new Membership()).startAsync(Worker::untilCancelled);
    } catch (IllegalStateException providerClosed) {
      close();
    }
  }

  private LeaseSettings ownLease() {
    return settings.withName(names.worker(id)).withValue(registration.text());
  }

  private static CompletionStage<Void> untilCancelled(SingletonContext context) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    context.onCancel(() -> ended.complete(null));
    return ended;
  }

  /** Each singleton makes the provider wait for its own task, so there is nothing to wait for. */
  private CompletionStage<Void> stopWork() {
    events.execute(this::close);
    return CompletableFuture.completedFuture(null);
  }

  CompletionStage<Void> shutdown() {
    events.execute(this::close);
    return closed();
  }

  CompletionStage<Void> closed() {
    return closed.minimalCompletionStage();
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

  private void observed(LeaseEvent event) {
    if (!closing && view.apply(event, plan)) {
      if (view.hasWorkers()) {
        register();
      }
      stale = true;
      changed();
    }
  }

  private void slotChanged(int partition, boolean started) {
    stale |= started != plan.isOwn(partition);
    changed();
  }

  private void changed() {
    if (closing) {
      finishIfStopped();
    } else if (!planScheduled && membership != null) {
      schedulePlan(PLAN_DELAY);
    }
  }

  private void schedulePlan(Duration delay) {
    planScheduled = true;
    var unused = timer.schedule(delay, () -> events.execute(this::rebalance));
  }

  private void rebalance() {
    planScheduled = false;
    // Workers sort after partitions, so the watch has reported those before this worker's lease.
    if (closing
        || registered == null
        || !registered.checkAlive()
        || !view.hasWorker(id, registered.fencingToken())) {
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
    if (!pause.isZero()) {
      schedulePlan(pause);
      return;
    }
    if (stale) {
      stale = false;
      Plan before = plan;
      plan = Plan.of(workers, view.holders, id, slots.held());
      log.planned(before, plan);
    }
    slots.retain(partition -> plan.isOwn(partition));
    if (!view.isHeldUnderOtherScheme()) {
      int free = registration.count() - view.holders.held();
      try {
        slots.add(plan.own(), view.holders::isFree, ColdStart.acquiresMax(free, workers.size()));
      } catch (IllegalStateException providerClosed) {
        close();
      }
    }
  }

  private void withdraw() {
    plan = Plan.NONE;
    stale = true;
    slots.closeAll();
  }

  private void close() {
    if (!closing) {
      closing = true;
      if (begun) {
        leave();
      }
    }
  }

  /** Releases the worker's lease first, so that successors queue while the tasks stop. */
  private void leave() {
    Plan last = plan;
    subscriptions.forEach(Subscription::close);
    CompletionStage<Void> released =
        membership == null ? CompletableFuture.completedFuture(null) : membership.shutdown();
    var unused =
        released.thenRun(
            () ->
                events.execute(
                    () -> {
                      hasLeft = true;
                      finishIfStopped();
                    }));
    withdraw();
    log.leaving(last); // Last, so that a failing log handler cannot prevent the handover.
  }

  private void finishIfStopped() {
    if (hasLeft && slots.isEmpty()) {
      events.defer(() -> closed.complete(null));
    }
  }

  /** Follows this worker's own lease. Without it, the others no longer plan for this worker. */
  private final class Membership implements SingletonListener {
    private boolean isFirstAttempt = true;

    @Override
    public void started(SingletonContext context) {
      isFirstAttempt = false;
      events.execute(
          () -> {
            registered = context;
            changed();
          });
    }

    @Override
    public void cancelled(String why) {}

    @Override
    public void ended(boolean cancelled, @Nullable Throwable cause) {
      events.execute(
          () -> {
            registered = null;
            if (!closing) {
              log.unregistered();
              withdraw();
            }
          });
    }

    @Override
    public void acquireFailed(Throwable cause) {
      if (isFirstAttempt && cause instanceof LeaseException) {
        log.joinDelayed(cause);
      } else {
        log.acquireFailed(cause);
      }
      isFirstAttempt = false;
    }

    @Override
    public void releaseFailed(Throwable cause) {
      log.releaseFailed(cause);
    }
  }
}
