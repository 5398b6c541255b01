package io.leasehold.singleton.simulation;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.JobInfo;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.simulation.Instance.Host;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Three hosts run one job under a seed's faults, and then recover. The faults are aimed at saves
 * and runs, as well as spread over time. It filters a global logger, so run one at a time.
 */
final class JobSimulation {

  static final Duration LATENCY = ofMillis(100);

  private static final int FAULTY_PERIODS = 30;

  /** Keeps a seed quick, where every tick of an outage runs. */
  private static final int OUTAGE_PERIODS_MAX = 1_100;

  private static final Logger LOG = Logger.getLogger(Singleton.class.getName());
  private static final Pattern MISSED =
      Pattern.compile(
          "(?:skipped|abandoned|dismissed) (?:the tick of|.*? ticks from) (\\S+Z)(?: to (\\S+Z))?, because");
  private static final List<Fault> REQUESTS =
      List.of(Fault.RUN_REQUEST, Fault.SKIP_REQUEST, Fault.REMOVE_REQUEST, Fault.PAUSE_REQUEST);
  private static final List<Fault> AIMED =
      List.of(
          Fault.CRASH,
          Fault.PAUSE,
          Fault.PARTITION,
          Fault.GRACEFUL_STOP,
          Fault.STEP_DOWN,
          Fault.RUN_REQUEST,
          Fault.SKIP_REQUEST,
          Fault.PAUSE_REQUEST);

  final String name = "simulated";
  final boolean atLeastOnce;
  final PlantedBug bug;
  final SplittableRandom random;
  final Duration period;
  final Duration ttl;
  final Optional<Duration> maxLateness;
  final Optional<Duration> timeout;
  final List<Event> history = new ArrayList<>();
  final Set<Fault> occurred = EnumSet.noneOf(Fault.class);
  final List<Instance> instances = new ArrayList<>();
  final InMemoryCluster cluster;
  final Operator operator;
  long attempts;

  private final VirtualTime time = new VirtualTime();
  private final Instant origin;
  private final List<Schedule> schedules;
  private final List<Host> hosts;
  private final Set<Fault> enabled = EnumSet.noneOf(Fault.class);
  private final Map<Instant, Fault> badTicks = new HashMap<>();
  private final List<SavedCheckpoint> records = new ArrayList<>();
  private Optional<JobInfo.Result> shown = Optional.empty();
  private Instant downUntil = Instant.MIN;
  private Instant latestClock = Instant.MIN;
  private int boots;
  private int traced;

  JobSimulation(long seed, boolean atLeastOnce, PlantedBug bug) {
    this.atLeastOnce = atLeastOnce;
    this.bug = bug;
    this.random = new SplittableRandom(seed);
    this.cluster = InMemoryCluster.onVirtualTime(time);
    this.period = anyOf(List.of(ofSeconds(10), ofMinutes(1), ofHours(1), ofDays(1)));
    this.ttl = Collections.max(List.of(ofSeconds(4), period.dividedBy(12)));
    this.maxLateness =
        random.nextInt(5) == 0
            ? Optional.of(period.dividedBy(2).multipliedBy(anyOf(List.of(1, 5))))
            : Optional.empty();
    this.timeout = random.nextInt(3) == 0 ? Optional.of(period) : Optional.empty();
    ZoneId zone =
        ZoneId.of(anyOf(List.of("Europe/Berlin", "America/Santiago", "Australia/Sydney")));
    ZoneOffsetTransition change =
        zone.getRules()
            .nextTransition(Instant.parse("2026-01-01T00:00:00Z").plus(upTo(ofDays(365))));
    this.origin = change.getInstant().minus(upTo(period.multipliedBy(FAULTY_PERIODS)));
    this.schedules = schedulesAround(change, zone);
    Schedule first = anyOf(schedules);
    this.hosts = Stream.of(0, 1, 2).map(number -> new Host(number, first)).toList();
    this.operator = new Operator(this);
    // With few kinds of fault, few events have an excuse.
    int share = anyOf(List.of(25, 50, 100));
    Stream.of(Fault.values()).filter(_ -> random.nextInt(100) < share).forEach(enabled::add);
  }

  /** A daily schedule has a time that daylight saving skips or repeats. */
  private List<Schedule> schedulesAround(ZoneOffsetTransition change, ZoneId zone) {
    List<Schedule> all = new ArrayList<>();
    for (Duration gap : List.of(period, period, period, period.multipliedBy(3))) {
      all.add(
          new Schedule.Every(
              gap, ofSeconds(gap.toSeconds() * random.nextInt(10) / 10), random.nextBoolean()));
    }
    if (period.equals(ofHours(1))) {
      all.add(new Schedule.Uneven());
    } else if (period.equals(ofDays(1))) {
      var start = change.isGap() ? change.getDateTimeBefore() : change.getDateTimeAfter();
      all.addAll(
          Collections.nCopies(2, new Schedule.Daily(start.toLocalTime().plusMinutes(15), zone)));
    }
    return all;
  }

  /** Returns the violations. */
  List<String> run() {
    var bypass = LogQueue.SHARED.bypass();
    LOG.setFilter(line -> !consume(line));
    try (bypass) {
      hosts.forEach(this::boot);
      for (int i = 0; i < FAULTY_PERIODS; i++) {
        after(upTo(period), this::injectAnyFault);
        after(upTo(period), this::injectAnyFault);
        time.advance(period);
        advanceTo(downUntil);
      }
      List<String> violations = recover();
      violations.addAll(0, new HistoryCheck(this).violations());
      return violations;
    } finally {
      LOG.setFilter(null);
    }
  }

  /** The job must catch up beside a host that still fails, and then run every tick on time. */
  private List<String> recover() {
    enabled.clear();
    badTicks.clear();
    time.advance(period.multipliedBy(8)); // Deployments, pauses and wrong clocks end.
    advanceTo(latestClock);
    Schedule schedule = hosts.getFirst().schedule;
    Host broken = anyOf(hosts);
    broken.failingUntil = Instant.MAX;
    List<String> violations = new ArrayList<>();
    Instant since = now();
    if (!advanceUntil(
        2_000,
        () ->
            operator
                .look()
                .filter(job ->
                    job.behind().isZero()
                        && job.request().isEmpty()
                        && job.lastSuccess().filter(since::isBefore).isPresent())
                .isPresent())) {
      violations.add("stalled: " + operator.look());
    }
    broken.failingUntil = Instant.MIN;
    if (!advanceUntil(
        100,
        () ->
            operator
                .look()
                .filter(
                    job -> !job.failing() && job.behind().isZero() && job.runningTick().isEmpty())
                .isPresent())) {
      violations.add("still failing: " + operator.look());
    }
    for (int i = 0; i < 3; i++) {
      Instant tick = schedule.after(now());
      advanceTo(tick.plusSeconds(1));
      if (history.reversed().stream()
          .noneMatch(it -> it instanceof Event.Started run && run.tick().equals(tick))) {
        violations.add("late after the recovery: " + tick);
      }
    }
    time.advance(usualRunMax().plusSeconds(1));
    return violations;
  }

  private boolean advanceUntil(int periodsMax, BooleanSupplier condition) {
    for (int i = 0; i < periodsMax && !condition.getAsBoolean(); i++) {
      time.advance(period.plus(upTo(period)));
    }
    return condition.getAsBoolean();
  }

  private void advanceTo(Instant then) {
    if (then.isAfter(now())) {
      time.advance(Duration.between(now(), then));
    }
  }

  private void boot(Host host) {
    if (now().isBefore(downUntil)) {
      after(Duration.between(now(), downUntil).plus(upTo(ttl)), () -> boot(host));
    } else {
      instances.add(new Instance(this, host, "n%s-%s".formatted(host.number, ++boots)));
      instances.getLast().start();
    }
  }

  void exited(Instance instance, Duration downtime) {
    instances.remove(instance);
    after(downtime, () -> boot(instance.host));
  }

  private void injectAnyFault() {
    if (!instances.isEmpty()) {
      Optional<Instance> holder = instances.stream().filter(Instance::isHolder).findFirst();
      inject(
          anyOf(List.of(Fault.values())),
          holder.filter(_ -> random.nextBoolean()).orElseGet(() -> anyOf(instances)));
    }
  }

  private void aimAt(Instance target, Duration within, int oneIn) {
    if (random.nextInt(oneIn) == 0) {
      after(upTo(within), () -> inject(anyOf(AIMED), target));
    }
  }

  private void inject(Fault fault, Instance target) {
    if (!enabled.contains(fault) || !target.isUndisturbed()) {
      return;
    }
    Duration length = upTo(random.nextBoolean() ? ttl.multipliedBy(3) : period.multipliedBy(3));
    trace("%s on %s, for %s".formatted(fault, target.owner, length));
    switch (fault) {
      case CRASH -> happens(fault, () -> target.crash(length));
      case PAUSE -> happens(fault, () -> target.pause(length));
      case PARTITION -> happens(fault, () -> target.partition(length));
      case GRACEFUL_STOP -> happens(fault, () -> target.stopGracefully(length));
      case STEP_DOWN -> happens(fault, target::stepDown);
      case OUTAGE -> stopEverything(length);
      case WRONG_CLOCK -> skew(target.host, length);
      case NEW_SCHEDULE -> deploy(anyOf(schedules));
      case FAILING_HOST -> target.host.failingUntil = now().plus(length);
      case THROWING_CALENDAR ->
          target.breakCalendar(Collections.min(List.of(length, ofMinutes(20))));
      case RUN_REQUEST, SKIP_REQUEST, REMOVE_REQUEST, PAUSE_REQUEST -> request(fault);
      case FAILING_TICK, FATAL_TICK -> badTicks.put(target.host.schedule.after(now()), fault);
      case SLOW_RUN, UNKNOWN_SAVE, UNAVAILABLE_STORE, POSITION_USE -> {} // These strike a call.
    }
  }

  private void happens(Fault fault, Runnable action) {
    occurred.add(fault);
    action.run();
  }

  private void stopEverything(Duration length) {
    boolean days = random.nextInt(3) == 0;
    Duration outage = days ? ofDays(1).plus(upTo(ofDays(9))) : length;
    if (atLeastOnce && maxLateness.isEmpty()) {
      outage = Collections.min(List.of(outage, period.multipliedBy(OUTAGE_PERIODS_MAX)));
    }
    downUntil = now().plus(outage);
    if (days) {
      occurred.add(Fault.OUTAGE);
    }
    List.copyOf(instances).forEach(it -> it.crash(Duration.ZERO));
    // An operator notices the outage.
    after(upTo(Duration.between(now(), downUntil)), () -> request(anyOf(REQUESTS)));
  }

  private void request(Fault kind) {
    if (!enabled.contains(kind)) {
      return;
    }
    if (kind == Fault.RUN_REQUEST) {
      operator.run();
    } else if (kind == Fault.SKIP_REQUEST) {
      operator.skip();
    } else if (kind == Fault.PAUSE_REQUEST) {
      operator.pause(upTo(period.multipliedBy(random.nextBoolean() ? 1 : 6)));
    } else if (now().isAfter(latestClock)) {
      operator.remove(); // It forgets the past ticks, so only correct clocks prevent a repeat.
    }
  }

  private void skew(Host host, Duration length) {
    if (!operator.isRemoving()
        && history.stream()
            .noneMatch(it ->
                it instanceof Event.Removed(_, var until)
                    && until.plus(period.multipliedBy(3)).plusSeconds(30).isAfter(now()))) {
      Duration error = upTo(random.nextBoolean() ? ofSeconds(30) : period.multipliedBy(3));
      host.clockError = random.nextBoolean() ? error : error.negated();
      host.clockWrongUntil = now().plus(length);
      Instant reaches = host.clockWrongUntil.plus(host.clockError);
      latestClock = Collections.max(List.of(latestClock, reaches, host.clockWrongUntil));
      history.add(new Event.Skewed(now(), host.clockWrongUntil, reaches));
      occurred.add(Fault.WRONG_CLOCK);
    }
  }

  private void deploy(Schedule schedule) {
    if (!schedule.equals(hosts.getFirst().schedule)) {
      occurred.add(Fault.NEW_SCHEDULE);
      hosts.forEach(host -> host.schedule = schedule);
      for (Instance old : instances) {
        after(upTo(period), () -> old.stopGracefully(upTo(ttl)));
      }
    }
  }

  /** Decides an attempt that begins now, and may aim a fault at it. */
  boolean fails(Instance instance, Instant tick, Duration length) {
    aimAt(instance, length, 4);
    Fault fault =
        now().isBefore(instance.host.failingUntil) ? Fault.FAILING_HOST : badTicks.get(tick);
    if (fault == Fault.FATAL_TICK) {
      after(upTo(length), () -> instance.crash(upTo(ttl)));
    }
    if (enabled.contains(fault)) {
      occurred.add(fault);
    }
    return fault != null;
  }

  boolean strikes(Fault fault, int oneIn) {
    boolean strikes = enabled.contains(fault) && random.nextInt(oneIn) == 0;
    if (strikes) {
      occurred.add(fault);
      trace(fault.toString());
    }
    return strikes;
  }

  /** Looks at the job after a save, as an operator would, and may aim a fault at the response. */
  void saved(Instance saver) {
    cluster
        .node("operator")
        .inspector()
        .findCheckpoint(name)
        .toCompletableFuture()
        .resultNow()
        .ifPresent(it -> {
          records.add(it);
          trace(saver.owner + " saved " + it.text());
        });
    operator
        .look()
        .ifPresent(job -> {
          if (job.last().isPresent() && !job.last().equals(shown)) {
            history.add(new Event.Shown(now(), saver.owner, job.last().get(), job.failing()));
          }
          shown = job.last();
          job.refusedTick().ifPresent(it -> history.add(new Event.Refused(now(), it)));
          operator.saw(job);
        });
    aimAt(saver, LATENCY, 6);
  }

  Optional<SavedCheckpoint> previousRecord() {
    return records.reversed().stream().skip(1).findFirst();
  }

  private boolean consume(LogRecord line) {
    if (!line.getMessage().contains(name)) {
      return false;
    }
    trace(line.getLevel() + " " + line.getMessage());
    Matcher missed = MISSED.matcher(line.getMessage());
    if (missed.find() && bug != PlantedBug.LOST_REPORT) {
      Instant first = Instant.parse(missed.group(1));
      history.add(
          new Event.Logged(
              now(), first, missed.group(2) == null ? first : Instant.parse(missed.group(2))));
    }
    return true;
  }

  private void trace(String line) {
    if (JobSimulationTest.SEED != null) {
      history.subList(traced, history.size()).forEach(it -> System.out.println(it.at() + " " + it));
      traced = history.size();
      System.out.println(now() + " " + line);
    }
  }

  /** Less than half of any schedule's shortest gap, so that a backlog shrinks. */
  Duration usualRunMax() {
    return period.dividedBy(period.equals(ofHours(1)) ? 36 : 5);
  }

  Instant now() {
    return origin.plusNanos(time.nanos());
  }

  Duration upTo(Duration longest) {
    return ofMillis(random.nextLong(longest.toMillis() + 1));
  }

  <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void after(Duration delay, Runnable action) {
    var _ = time.schedule(delay, action);
  }
}
