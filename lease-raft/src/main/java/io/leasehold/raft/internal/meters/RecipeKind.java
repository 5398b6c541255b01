package io.leasehold.raft.internal.meters;

import io.leasehold.group.JobGroup;
import io.leasehold.internal.text.Quoted;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The meters of singletons, of partition workers, or of job groups. docs/metrics.md lists them.
 *
 * @param local registers the meters that are true of one instance alone
 * @param compared registers those by which the alerts compare instances, or notice an absence
 * @param comparedName one of those, which every recipe has
 * @param failing whether a recipe has a problem on which an alert may fire
 */
public record RecipeKind<T>(
    Class<T> type,
    String prefix,
    String tag,
    Function<T, String> name,
    BiConsumer<RecipeMeters<T>, T> local,
    BiConsumer<RecipeMeters<T>, T> compared,
    String comparedName,
    Predicate<T> failing) {

  /** The most keys of a group that have a series of their own on one instance. */
  private static final int FAILING_KEYS_MAX = 100;

  /** Well below the alert's threshold, and above any usual wait of a tick. */
  private static final Duration OVERDUE_MAX = Duration.ofMinutes(5);

  public static final RecipeKind<Singleton> SINGLETON =
      new RecipeKind<>(
          Singleton.class,
          "leasehold.singleton.",
          "singleton",
          Singleton::name,
          RecipeKind::localOfSingleton,
          RecipeKind::comparedOfSingleton,
          "started",
          it ->
              it.statistics().failing()
                  || it.statistics().stuck()
                  || it.statistics().overdue().compareTo(OVERDUE_MAX) > 0);

  public static final RecipeKind<Partitions> WORKER =
      new RecipeKind<>(
          Partitions.class,
          "leasehold.partitions.",
          "group",
          Partitions::name,
          (meters, _) -> localOfWorker(meters),
          (meters, _) ->
              whileStarted(
                  meters, "workers", "Workers in the group", it -> it.statistics().workers()),
          "workers",
          it ->
              it.statistics().backingOff()
                  || !it.statistics().failing().isEmpty()
                  || !it.statistics().stuck().isEmpty()
                  || !it.statistics().unowned().isEmpty());

  public static final RecipeKind<JobGroup> GROUP =
      new RecipeKind<>(
          JobGroup.class,
          "leasehold.group.",
          "group",
          JobGroup::name,
          RecipeKind::localOfGroup,
          (meters, _) -> comparedOfGroup(meters),
          "started",
          it -> it.statistics().sourceFailing() || !it.statistics().failingKeys().isEmpty());

  /** Registers all meters of a recipe. */
  public RecipeMeters<T> register(T recipe, MeterRegistry registry, Tags tags) {
    RecipeMeters<T> meters = registerLocal(recipe, registry, tags);
    compared.accept(meters, recipe);
    return meters;
  }

  RecipeMeters<T> registerLocal(T recipe, MeterRegistry registry, Tags tags) {
    RecipeMeters<T> meters =
        new RecipeMeters<>(registry, prefix, Tags.of(tag, name.apply(recipe)).and(tags), recipe);
    local.accept(meters, recipe);
    return meters;
  }

  private static void localOfSingleton(RecipeMeters<Singleton> meters, Singleton member) {
    meters.flag(
        "running",
        "1 while the task runs on this instance and is not cancelled",
        it -> it.fencingToken().isPresent());
    meters.flag(
        "stuck",
        "1 while a cancelled task is still running after a TTL",
        it -> it.statistics().stuck());
    meters.flag(
        "failing",
        "1 while the task keeps failing on this instance",
        it -> it.statistics().failing());
    meters.counter("starts", "Task starts on this instance", it -> it.statistics().taskStarts());
    meters.counter(
        "failures",
        "Tasks that threw without being cancelled, or timed out",
        it -> it.statistics().taskFailures());
    if (member.statistics().scheduled()) {
      meters.timestamp(
          "last.success",
          "End of the job's last successful run, as this instance last read it",
          it -> it.statistics().lastSuccess());
      meters.max(
          "missed.ticks",
          "Ticks that failed or were skipped or abandoned since the last success",
          null,
          // A paused job has an alert of its own instead.
          it ->
              it.statistics().pausedSince().isPresent()
                  ? 0
                  : (double) it.statistics().missedTicks());
      meters.earliest(
          "paused.since",
          "Beginning of the job's pause",
          it -> it.statistics().pausedSince().stream());
      meters.max(
          "overdue",
          "Time for which the oldest tick that has not started is due",
          "seconds",
          it -> it.statistics().overdue().toMillis() / 1e3);
      meters.timestamp(
          "running.tick",
          "Scheduled time of the tick that is running on this instance",
          it -> it.statistics().runningTick());
      meters.timer(
          "runs",
          "The job's finished runs on this instance, with any result",
          it -> it.statistics().finishedRuns(),
          it -> it.statistics().totalRunTime());
    }
  }

  private static void comparedOfSingleton(RecipeMeters<Singleton> meters, Singleton first) {
    meters.flag(
        "started", "1 while the singleton is started on this instance", Singleton::isStarted);
    meters.flag(
        "waiting",
        "1 while this instance would start the task if it had the lease",
        it -> it.statistics().waiting());
    if (first.statistics().scheduled()) {
      meters.timestamp(
          "next.tick", "The job's next scheduled time", it -> it.statistics().nextTick());
    }
  }

  private static void localOfGroup(RecipeMeters<JobGroup> meters, JobGroup member) {
    meters.gauge("jobs", "Keys whose job is on this instance", it -> it.statistics().jobs().size());
    meters.gauge(
        "failing",
        "Keys that are invalid, or failing, stuck or overdue on this instance",
        it -> it.statistics().failingKeys().size());
    meters.flagPerValue(
        "key.failing",
        "1 for each of the first " + FAILING_KEYS_MAX + " of those keys",
        "key",
        it -> it.statistics().failingKeys().stream().limit(FAILING_KEYS_MAX).map(Quoted::line),
        () -> JobGroup.timerOf(member));
    meters.gauge("paused", "Paused keys on this instance", it -> pauses(it).count());
    meters.earliest("paused.since", "Beginning of the oldest of those pauses", RecipeKind::pauses);
    meters.flag(
        "source.failing",
        "1 while the latest read of the source has failed",
        it -> it.statistics().sourceFailing());
    meters.counter("starts", "Attempts on this instance", it -> it.statistics().taskStarts());
    meters.counter(
        "failures",
        "Attempts that threw without being cancelled, or timed out",
        it -> it.statistics().taskFailures());
  }

  private static Stream<Instant> pauses(JobGroup group) {
    return group.statistics().jobs().values().stream().flatMap(it -> it.pausedSince().stream());
  }

  private static void comparedOfGroup(RecipeMeters<JobGroup> meters) {
    meters.flag("started", "1 while the group is started on this instance", JobGroup::isStarted);
    meters.gauge(
        "keys",
        "Valid keys in this instance's latest read of the source",
        it -> it.statistics().keys());
  }

  private static void localOfWorker(RecipeMeters<Partitions> meters) {
    meters.gauge("owned", "Partitions whose task runs on this worker", it -> it.owned().size());
    meters.gauge(
        "stopping", "Cancelled tasks that have not stopped yet", it -> it.statistics().stopping());
    meters.gauge(
        "stuck",
        "Cancelled tasks that are still running after a TTL",
        it -> it.statistics().stuck().size());
    whileStarted(
        meters,
        "failing",
        "Partitions whose task keeps failing on this worker",
        it -> it.statistics().failing().size());
    whileStarted(
        meters,
        "backing.off",
        "1 while this worker has lowered its share because its tasks fail",
        it -> it.statistics().backingOff() ? 1 : 0);
    whileStarted(
        meters, "unassigned", "Partitions that no worker holds", it -> it.unassigned().size());
    whileStarted(
        meters,
        "unowned",
        "Partitions that have been free for a TTL",
        it -> it.statistics().unowned().size());
    meters.counter("starts", "Task starts on this worker", it -> it.statistics().taskStarts());
    meters.counter(
        "failures",
        "Tasks that threw without being cancelled",
        it -> it.statistics().taskFailures());
  }

  /**
   * Registers a gauge that is 0 for a stopped worker, whose view of the group is empty or stale.
   */
  private static void whileStarted(
      RecipeMeters<Partitions> meters,
      String name,
      String description,
      ToLongFunction<Partitions> value) {
    meters.gauge(name, description, it -> it.isStarted() ? value.applyAsLong(it) : 0);
  }
}
