package io.leasehold.partition;

import io.leasehold.LeaseEvent;
import io.leasehold.internal.partition.LeaseNames;
import io.leasehold.internal.partition.Registration;
import io.leasehold.partition.GroupView.Ranked;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which partitions one worker competes for and gives up. It adjusts the {@link Plan} for
 * failures of local tasks, crashes of other workers, and partitions that stay free. Confined to the
 * worker's event queue.
 */
final class Share {

  private final String id;
  private final Registration registration;
  private final LeaseNames names;
  private final GroupView view;
  private final Slots slots;
  private final WorkerClock clock;
  private final WorkerLog log;
  private final TaskHistory history;
  private final Vacancies vacancies;

  final Probation probation;
  final Breaker breaker;

  /** The partitions that this worker took because they stayed free. */
  private final BitSet adopted = new BitSet();

  private Plan plan = Plan.NONE;

  /** Whether the plan must be recomputed. */
  private boolean stale = true;

  /** Whether to look for partitions that have been free for too long. Set once per tick. */
  private boolean mayAdopt;

  /**
   * The highest count of consecutive failures among the tasks that have failed since the last
   * report to the breaker.
   */
  private int newFailures;

  Share(
      String id,
      Registration registration,
      LeaseNames names,
      GroupView view,
      Slots slots,
      WorkerClock clock,
      WorkerLog log) {
    this.id = id;
    this.registration = registration;
    this.names = names;
    this.view = view;
    this.slots = slots;
    this.clock = clock;
    this.log = log;
    this.history = new TaskHistory(clock);
    this.vacancies = new Vacancies(clock, view, registration.count());
    this.probation = new Probation(names, id, clock);
    this.breaker = new Breaker(clock, history, registration.cap());
  }

  Plan plan() {
    return plan;
  }

  /** Applies an event, and returns whether it may change the share. */
  boolean apply(LeaseEvent event) {
    boolean changed = view.apply(event, plan);
    OptionalInt partition = names.partitionIn(event.name());
    if (partition.isPresent()) {
      vacancies.changed(partition.getAsInt());
      changed |= adopted.get(partition.getAsInt());
    } else {
      changed |= probation.apply(event);
    }
    stale |= changed;
    return changed;
  }

  void slotChanged(int partition, boolean started) {
    stale |= started != plan.isOwn(partition);
  }

  void taskEnded(int partition, boolean failed, long lasted) {
    if (failed) {
      adopted.clear(partition);
      history.failed(partition, lasted);
      newFailures = Math.max(newFailures, history.failures(partition));
    } else {
      succeeded(partition);
    }
  }

  /**
   * Returns the partitions that this worker runs or could have run. Omits planned partitions that
   * another worker still holds, since they do not show whether tasks fail on this worker.
   */
  private IntStream attempted() {
    return IntStream.concat(
        plan.ownStream().filter(it -> view.holders.isFree(it) || vacancies.wasLastHeldBy(it, id)),
        slots.partitions().filter(it -> slots.runningFor(it) >= 0));
  }

  private void succeeded(int partition) {
    history.succeeded(partition);
    breaker.succeeded();
  }

  /**
   * @param active whether the worker is part of the group and may start tasks
   */
  void tick(boolean active) {
    stale = true;
    mayAdopt = active;
    if (!active) {
      vacancies.restart();
    }
    slots
        .partitions()
        .filter(it -> history.isSuccess(it, slots.runningFor(it)))
        .forEach(this::succeeded);
    probation.newlyDelayed().forEach(log::onProbation);
  }

  /**
   * Requests the partitions that this worker should run, and withdraws its other requests.
   *
   * @return the running partitions to stop as soon as a successor has queued
   * @throws IllegalStateException if the provider is closed
   */
  Set<Integer> reconcile(List<Ranked> workers) {
    reportFailures(this::isReplaceable);
    if (stale) {
      replan(workers);
    }
    List<String> healthy = healthy(workers).map(Ranked::id).toList();
    // A healthy worker backs off from a partition whose task keeps failing. A failing worker does
    // so only if there are healthy workers, but they cannot take over all partitions.
    boolean pauses =
        breaker.isHealthy() || (!breaker.isBackingOff() && !healthy.isEmpty() && !isReplaceable());
    IntPredicate allowed =
        it ->
            !pauses
                || slots.runningFor(it) >= 0
                || !history.isPaused(
                    it, view.holders.isFree(it) || vacancies.wasLastHeldBy(it, id));
    IntStream.of(adopted.stream().filter(it -> !staysAdopted(it)).toArray())
        .forEach(adopted::clear);
    List<Integer> surplus =
        slots.retain(
            it -> plan.isOwn(it) ? allowed.test(it) : adopted.get(it) && slots.runningFor(it) < 0);
    int free = registration.count() - view.holders.held();
    if (!view.isHeldUnderOtherScheme()) {
      int acquiresMax = ColdStart.acquiresMax(free, workers.size());
      slots.add(
          plan.ownStream().filter(allowed).toArray(),
          view.holders::isFree,
          acquiresMax,
          breaker.cap());
      if (mayAdopt && !breaker.isBackingOff()) {
        mayAdopt = false;
        adopt(healthy, allowed, acquiresMax);
      }
    }
    if (!breaker.isHealthy()) {
      breaker.review(plan.own().length > 0, isReplaceable(), free);
    }
    return offers(surplus);
  }

  /**
   * Like {@link #reconcile}, for a {@linkplain Founding founder}, which does not know the holders
   * and assumes that the previous plan was carried out. Until its whole share has started, it
   * replans only if a worker leaves. A joining worker plans from the actual holders, so it would
   * not take the partitions that a founder's new plan left to it.
   */
  Set<Integer> reconcileAsFounder(List<Ranked> workers) {
    if (plan.workers() == 0) {
      // The worker has withdrawn, so there is no previous plan to continue from.
      return Set.of();
    }
    // A founder does not watch failure reports, so it cannot rely on others to take over.
    reportFailures(() -> false);
    if (stale && (unstarted() == 0 || !plan.ids().stream().allMatch(view::hasWorker))) {
      follow(plan.next(withProbation(workers), id));
    }
    List<Integer> surplus = slots.retain(plan::isOwn);
    slots.add(
        plan.own(),
        view.holders::isFree,
        ColdStart.founderAcquiresMax(registration.count(), workers.size()),
        breaker.cap());
    return offers(surplus);
  }

  private void reportFailures(BooleanSupplier replaceable) {
    if (newFailures > 0) {
      breaker.failed(newFailures, attempted(), replaceable.getAsBoolean());
      newFailures = 0;
    }
  }

  /** Requests one partition of a new group. The first grant decides who the founders are. */
  void requestFirst(List<Ranked> workers) {
    replan(workers);
    slots.add(plan.own(), view.holders::isFree, 1, breaker.cap());
  }

  /**
   * Plans as if all partitions were free, because founders may have seen different early grants and
   * must still compute the same plan.
   */
  void planAsFounder(List<Ranked> workers) {
    follow(Plan.of(withProbation(workers), new Holders(registration.count()), id, List.of()));
  }

  private void replan(List<Ranked> workers) {
    follow(Plan.of(withProbation(workers), view.holders, id, slots.held()));
  }

  private void follow(Plan next) {
    Plan before = plan;
    plan = next;
    stale = false;
    log.planned(before, next);
  }

  void invalidate() {
    stale = true;
  }

  /** Returns the number of planned partitions whose task has yet to start here. */
  long unstarted() {
    return plan.ownStream().filter(it -> !slots.hasStarted(it)).count();
  }

  /**
   * Lowers the cap of each worker on probation to zero, or to the number of partitions that it
   * holds if the other workers cannot run all partitions.
   */
  private List<Ranked> withProbation(List<Ranked> workers) {
    boolean covered = haveRoomForAll(workers.stream().filter(it -> !probation.appliesTo(it.id())));
    return workers.stream()
        .map(it ->
            probation.appliesTo(it.id())
                ? it.withCap(covered ? 0 : view.holders.heldBy(it.id()))
                : it)
        .toList();
  }

  private Stream<Ranked> healthy(List<Ranked> workers) {
    return workers.stream()
        .filter(it -> it.registration().cap() > 0 && !probation.appliesTo(it.id()))
        .filter(it -> it.id().equals(id) ? breaker.isHealthy() : !view.isFailing(it.id()));
  }

  private boolean haveRoomForAll(Stream<Ranked> workers) {
    return workers.mapToLong(it -> it.registration().cap()).sum() >= registration.count();
  }

  private boolean isReplaceable() {
    return haveRoomForAll(healthy(view.ranked())) && !vacancies.isAbandoned();
  }

  private void adopt(List<String> healthy, IntPredicate allowed, int acquiresMax) {
    long backlog = clock.ticks(ColdStart.backlog(registration.count()));
    int[] vacant =
        vacancies
            .adoptable(id, healthy, plan, backlog)
            .filter(it -> allowed.test(it) && !slots.has(it))
            .toArray();
    slots.add(vacant, view.holders::isFree, acquiresMax, breaker.cap());
    for (int partition : vacant) {
      if (slots.has(partition)) {
        adopted.set(partition);
        log.adopting(partition, plan.workerOf(partition));
      }
    }
  }

  /**
   * Returns whether a partition stays in {@link #adopted}, which it does until its task fails or
   * another worker takes it.
   */
  private boolean staysAdopted(int partition) {
    return slots.has(partition)
        && (vacancies.wasLastHeldBy(partition, id) || vacancies.isOverdue(partition, 0));
  }

  /**
   * Returns the surplus partitions to hand over. Keeps one for each recently {@link #adopted}
   * partition in this worker's plan, so that a working task is not exchanged for one that may still
   * fail.
   */
  private Set<Integer> offers(List<Integer> surplus) {
    long unproven = adopted.stream().filter(it -> plan.isOwn(it) && isOnTrial(it)).count();
    Set<Integer> offers = new TreeSet<>(surplus);
    surplus.stream().filter(it -> !isOnTrial(it)).limit(unproven).forEach(offers::remove);
    return offers;
  }

  private boolean isOnTrial(int partition) {
    long lasted = slots.runningFor(partition);
    return adopted.get(partition) && lasted >= 0 && lasted <= clock.longRun;
  }

  /** Stops all tasks and leaves all queues. */
  void withdraw() {
    plan = Plan.NONE;
    stale = true;
    adopted.clear();
    slots.closeAll();
  }

  /** Returns the partitions that keep failing here and have not succeeded elsewhere since. */
  List<Integer> failing() {
    return history.failing().filter(it -> !history.isSuccess(it, vacancies.heldFor(it))).toList();
  }

  List<Integer> unowned() {
    return vacancies.overdue(0).boxed().toList();
  }
}
