package io.leasehold.singleton.simulation;

import static java.time.temporal.ChronoUnit.DAYS;

import io.leasehold.singleton.JobInfo.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks a job by what its task, its log and its operator saw. It does not read the record's text.
 * Each violation begins with its kind.
 *
 * <p>A process that was <em>disturbed</em> around an event may have failed to save or log it. Only
 * then may a finished tick run again, or a missed one appear in the record alone.
 */
final class HistoryCheck {

  /** The known history of a tick, or of a range that the log has reported. */
  private static final class Tick {
    final Instant first;
    final Instant firstSeen;
    Instant last;
    int starts;
    boolean finished;
    boolean finishedDurably;
    boolean reported;
    boolean dismissed;

    Tick(Instant tick, Instant firstSeen) {
      this.first = tick;
      this.last = tick;
      this.firstSeen = firstSeen;
    }
  }

  private final JobSimulation world;
  private final List<Event> history;
  private final Map<String, List<Event.Disturbed>> disturbances = new HashMap<>();
  private final Map<Class<?>, List<?>> byType = new HashMap<>();
  private final Map<String, Instant> exits = new HashMap<>();
  private final NavigableSet<Instant> resultTimes = new TreeSet<>(List.of(Instant.MIN));
  private final NavigableMap<Instant, Tick> ticks = new TreeMap<>();
  private final List<Tick> reportedRanges = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  /** The runs that operators have requested, and that have not been used up. */
  private final List<Instant> credits = new ArrayList<>();

  private final Set<String> ownersOfRequestedRuns = new HashSet<>();

  /** The ends of ranges that only the record has reported, and which may begin anywhere. */
  private final Set<Instant> unlogged = new HashSet<>();

  private Instant latestStart = Instant.MIN;
  private Instant latestClock = Instant.MIN;

  HistoryCheck(JobSimulation world) {
    this.world = world;
    this.history = world.history;
    all(Event.Exited.class).forEach(it -> exits.put(it.owner(), it.at()));
    // A holder saves these two before it compares the stored next tick with its own schedule.
    all(Event.Shown.class)
        .filter(it -> !Set.of(Outcome.UNKNOWN, Outcome.DISMISSED).contains(it.last().outcome()))
        .forEach(it -> resultTimes.add(it.at()));
    all(Event.Disturbed.class)
        .forEach(it -> disturbances.computeIfAbsent(it.owner(), _ -> new ArrayList<>()).add(it));
  }

  List<String> violations() {
    for (int place = 0; place < history.size(); place++) {
      Event event = history.get(place);
      latestClock = max(latestClock, event.at());
      switch (event) {
        case Event.Skewed skewed -> latestClock = max(latestClock, skewed.reaches());
        case Event.Started started -> checkStart(started);
        case Event.Ended ended -> noteEnd(ended);
        case Event.Logged logged -> checkReport(logged.first(), logged.last(), logged.at());
        case Event.Shown shown -> checkResult(shown);
        case Event.RunRequested request -> checkRequest(request, place);
        case Event.Refused refused ->
            require(
                all(Event.Booted.class).anyMatch(it -> !it.schedule().hasTick(refused.time())),
                "false refusal",
                refused);
        case Event.SkipRequested(var at, var tick) -> tick(tick, at).dismissed = true;
        case Event.Booted _,
            Event.Exited _,
            Event.Disturbed _,
            Event.Removed _,
            Event.Pausing _,
            Event.Paused _,
            Event.Resuming _,
            Event.PositionRead _,
            Event.PositionShown _,
            Event.Rejected _ -> {}
      }
    }
    checkCompleteness();
    checkPauses();
    checkPositions();
    return violations;
  }

  /** A confirmed pause lets each later run request start one attempt, and gives up no tick. */
  private void checkPauses() {
    boolean paused = false;
    boolean removed = false;
    List<Instant> requested = new ArrayList<>();
    for (Event event : history) {
      boolean holds = paused && !removed;
      switch (event) {
        case Event.Pausing _ -> {
          requested.clear();
          removed = false;
        }
        case Event.Paused _ -> paused = true;
        case Event.Resuming _ -> paused = false;
        // The removal of a job without a holder removes its pause.
        case Event.Removed _ -> removed = true;
        case Event.RunRequested request -> requested.add(request.tick());
        case Event.Started start when holds ->
            require(requested.remove(start.tick()), "started while paused", start);
        case Event.Shown shown when holds ->
            require(
                !shown.failing()
                    && !Set.of(Outcome.SKIPPED, Outcome.ABANDONED).contains(shown.last().outcome()),
                "reported while paused",
                shown);
        default -> {}
      }
    }
  }

  /** After an attempt's first read, only it and its successors change the position. */
  private void checkPositions() {
    Event.PositionRead latest = new Event.PositionRead(Instant.MIN, 0, 0, 0);
    long stored = 0;
    for (Event event : history) {
      if (event instanceof Event.PositionRead read) {
        require(read.value() >= read.before(), "lost position", read);
        latest = read.attempt() > latest.attempt() ? read : latest;
      } else if (event instanceof Event.PositionShown(_, long value)) {
        require(
            value >= stored && (value == latest.value() || value / 10 >= latest.attempt()),
            "stale position",
            event);
        stored = value;
      }
    }
  }

  private void checkStart(Event.Started start) {
    Instant time = start.tick();
    require(!start.overlaps(), "overlap", start);
    require(!time.isAfter(latestClock), "early", start);
    Tick tick = tick(time, start.at());
    boolean isOver =
        tick.finishedDurably || isReported(time) || (!world.atLeastOnce && tick.starts > 0);
    ownersOfRequestedRuns.remove(start.owner());
    if (isOver || time.isBefore(latestStart)) {
      ownersOfRequestedRuns.add(start.owner());
      // With atLeastOnce, an interrupted run is repeated, so only its end uses up the request.
      require(
          world.atLeastOnce ? credits.contains(time) : credits.remove(time),
          isOver ? "repeated" : "out of order",
          start);
    } else {
      latestStart = time;
      tick.starts++;
    }
  }

  private void noteEnd(Event.Ended end) {
    if (!end.alive()) {
      return;
    }
    boolean durable = !isDisturbed(end.owner(), end.at());
    if (world.atLeastOnce && ownersOfRequestedRuns.contains(end.owner()) && durable) {
      credits.remove(end.tick());
    }
    if (!end.threw()) {
      Tick tick = tick(end.tick(), end.at());
      tick.finished = true;
      tick.finishedDurably |= durable;
    }
  }

  private void checkResult(Event.Shown shown) {
    Instant time = shown.last().tick();
    switch (shown.last().outcome()) {
      case SUCCEEDED -> {
        require(tick(time, shown.at()).finished, "false success", shown);
        tick(time, shown.at()).finishedDurably = true;
      }
      case UNKNOWN -> {
        require(disturbances.containsKey(shown.last().owner()), "false report", shown);
        // By default this is the only report of a start whose task was never called.
        tick(time, shown.at()).reported |= !world.atLeastOnce;
      }
      case SKIPPED, ABANDONED -> {
        require(shown.failing(), "not failing", shown);
        noteIfUnlogged(shown);
      }
      case DISMISSED -> {
        if (ticks.containsKey(time) && ticks.get(time).dismissed) {
          return;
        }
        require(
            !world.atLeastOnce
                && all(Event.Resuming.class).anyMatch(it -> !it.at().isAfter(shown.at())),
            "false report",
            shown);
        noteIfUnlogged(shown);
      }
      case FAILED, CANCELLED -> {}
    }
  }

  private void noteIfUnlogged(Event.Shown shown) {
    if (isDisturbed(shown.saver(), shown.at())) {
      unlogged.add(shown.last().tick());
      checkReport(shown.last().tick(), shown.last().tick(), shown.at());
    }
  }

  /** A report is true if its ticks are not known to be done, and a limit has passed. */
  private void checkReport(Instant first, Instant last, Instant at) {
    String report = "%s to %s, reported at %s".formatted(first, last, at);
    Tick range = tick(first, at);
    if (range.reported && !range.last.isBefore(last)) {
      return; // Both the record and the log have it.
    }
    require(
        ticks.subMap(first, true, last, true).values().stream()
            .noneMatch(it -> world.atLeastOnce ? it.finishedDurably : it.starts > 0),
        "false report",
        report);
    Duration age = Duration.between(last, latestClock);
    boolean tooLate = world.maxLateness.filter(limit -> age.compareTo(limit) > 0).isPresent();
    require(
        tooLate
            || schedulesBetween(min(last, at), at).stream()
                .anyMatch(it -> isBeyondBacklog(last, it)),
        "given up early",
        report);
    range.reported = true;
    range.last = last;
    reportedRanges.add(range);
  }

  private boolean isBeyondBacklog(Instant tick, Schedule schedule) {
    boolean isOld = !tick.plus(Duration.ofDays(7)).isAfter(latestClock);
    return (isOld || !world.atLeastOnce) && !schedule.after(tick).isAfter(latestClock);
  }

  /**
   * A request gets its run, unless the holder refuses it or dies as it starts, a retry succeeds
   * first, or another request undoes it.
   */
  private void checkRequest(Event.RunRequested request, int place) {
    Instant time = request.tick();
    credits.add(time);
    boolean isRetried =
        world.atLeastOnce
            && history.subList(0, place).reversed().stream()
                .flatMap(it -> it instanceof Event.Shown shown ? Stream.of(shown.last()) : null)
                .filter(it -> it.tick().equals(time))
                .limit(1)
                .anyMatch(it -> it.outcome() != Outcome.SUCCEEDED);
    List<Event> waited =
        history.subList(place, history.size()).stream()
            .takeWhile(event ->
                !switch (event) {
                  case Event.Started start -> start.tick().equals(time);
                  case Event.Shown shown ->
                      shown.last().tick().equals(time)
                          && (shown.last().outcome() == Outcome.UNKNOWN
                              || (isRetried && shown.last().outcome() == Outcome.SUCCEEDED));
                  case Event.Refused refused -> refused.time().equals(time);
                  case Event.SkipRequested skip -> skip.tick().equals(time);
                  case Event.Removed _ -> true; // It drops a pending request.
                  default -> false;
                })
            .toList();
    require(place + waited.size() < history.size(), "lost request", request);
    checkTurns(request, waited);
  }

  /** Once a healthy holder knows of a request, no two scheduled attempts start in a row. */
  private void checkTurns(Event.RunRequested request, List<Event> waited) {
    boolean afterScheduled = false;
    for (Event event : waited) {
      if (event instanceof Event.Shown shown
          && shown.last().tick().equals(request.tick())
          && shown.last().outcome() == Outcome.ABANDONED) {
        return; // The request has only hurried a retry, which then could not start in time.
      }
      if (event instanceof Event.Started start) {
        boolean isScheduled =
            start.at().isAfter(request.at().plusSeconds(1))
                && !isDisturbed(start.owner(), start.at())
                && all(Event.RunRequested.class).noneMatch(it -> it.tick().equals(start.tick()));
        require(!afterScheduled || !isScheduled, "overtaken request", request);
        afterScheduled = isScheduled;
      }
    }
  }

  private void checkCompleteness() {
    Instant boot = history.getFirst().at();
    Tick before = new Tick(boot.minusMillis(1), boot);
    require(!ticks.firstKey().isBefore(boot) || !beganOnTime(), "before the job", ticks.firstKey());
    for (var entry : ticks.entrySet()) {
      Instant time = entry.getKey();
      Tick tick = entry.getValue();
      if (time.isAfter(before.last)) {
        boolean settled =
            tick.reported
                || tick.dismissed
                || (world.atLeastOnce ? tick.finished : tick.starts > 0);
        Instant next = ticks.higherKey(time);
        require(settled || next == null || isExcused(tick, ticks.get(next)), "lost", time);
        if (!unlogged.contains(time) && !isRemovedBetween(before, tick)) {
          checkGap(before, time, tick);
        }
        before = tick;
      }
    }
  }

  private boolean beganOnTime() {
    Instant boot = history.getFirst().at();
    return !hasWrongClock(boot, boot.plusSeconds(10));
  }

  /**
   * Later ticks can be reported while this one runs, so only a later start shows that it is over.
   */
  private boolean isExcused(Tick tick, Tick next) {
    Tick nextRun =
        ticks.tailMap(next.first).values().stream()
            .filter(it -> it.starts > 0)
            .findFirst()
            .orElse(next);
    return unlogged.contains(next.first) || isRemovedBetween(tick, nextRun);
  }

  /** Across a change of the schedule, a period's work is neither left out nor done twice. */
  private void checkGap(Tick before, Instant time, Tick tick) {
    List<Schedule> schedules =
        schedulesBetween(min(before.last, before.firstSeen), max(time, tick.firstSeen));
    String gap = "between %s and %s".formatted(before.last, time);
    boolean isFirst = time.equals(ticks.firstKey());
    if (isFirst && !beganOnTime()) {
      return;
    }
    if (schedules.size() == 1) {
      require(schedules.getFirst().after(before.last).equals(time), "lost", gap);
      return;
    }
    Duration length = Duration.between(before.last, time);
    Duration longest = Collections.max(schedules.stream().map(Schedule::longestGap).toList());
    Duration shortest = Collections.min(schedules.stream().map(Schedule::shortestGap).toList());
    boolean isNextDate =
        schedules.stream()
            .anyMatch(it -> it.hasDates() && it.afterDateOf(before.last).equals(time));
    // A past tick that is too late is only logged, unless it has the stored tick's date.
    boolean mayBeTooLate = world.maxLateness.filter(it -> it.compareTo(longest) < 0).isPresent();
    require(
        isNextDate
            || length.multipliedBy(2).compareTo(longest.multipliedBy(mayBeTooLate ? 4 : 3)) <= 0,
        "lost in a change",
        gap);
    require(
        !schedules.stream().allMatch(HistoryCheck::isDailyInUtcAwayFromMidnight)
            || isFirst
            || !time.isAfter(before.last.truncatedTo(DAYS).plus(2, DAYS)),
        "date lost in a change",
        gap);
    boolean wasPast =
        schedulesBetween(before.last, time).stream().noneMatch(it -> it.hasTick(time));
    // After an earlier change, the last period may have been shorter than any schedule's.
    Instant previous = ticks.lowerKey(before.last);
    if (previous != null) {
      shortest = Collections.min(List.of(shortest, Duration.between(previous, before.last)));
    }
    require(
        isFirst
            || !wasPast
            || isNextDate
            || (world.maxLateness.isPresent() && before.starts == 0)
            || length.multipliedBy(2).compareTo(shortest) >= 0
            || hasWrongClock(before.last, tick.firstSeen),
        "doubled in a change",
        gap);
  }

  private static boolean isDailyInUtcAwayFromMidnight(Schedule schedule) {
    return schedule instanceof Schedule.Every(var period, var offset, _)
        && period.equals(Duration.ofDays(1))
        && offset.compareTo(Duration.ofHours(3)) > 0;
  }

  /** Returns the schedules of the processes in this time, and of the last ones before it. */
  private List<Schedule> schedulesBetween(Instant from, Instant to) {
    Instant lastSave = resultTimes.lower(from);
    return all(Event.Booted.class)
        .filter(it ->
            !it.at().isAfter(to) && !exits.getOrDefault(it.owner(), Instant.MAX).isBefore(lastSave))
        .map(Event.Booted::schedule)
        .distinct()
        .toList();
  }

  private boolean isRemovedBetween(Tick one, Tick next) {
    return all(Event.Removed.class)
        .anyMatch(it -> !it.until().isBefore(one.firstSeen) && !it.at().isAfter(next.firstSeen));
  }

  private boolean hasWrongClock(Instant from, Instant to) {
    return all(Event.Skewed.class)
        .anyMatch(it -> !it.at().isAfter(to) && !max(it.until(), it.reaches()).isBefore(from));
  }

  private boolean isDisturbed(String owner, Instant at) {
    Duration retries = world.ttl.plusSeconds(10);
    return disturbances.getOrDefault(owner, List.of()).stream()
        .anyMatch(
            it -> !it.at().isAfter(at.plusSeconds(1)) && !it.until().plus(retries).isBefore(at));
  }

  private boolean isReported(Instant time) {
    return ticks.get(time).reported
        || reportedRanges.stream()
            .anyMatch(it -> !it.first.isAfter(time) && !it.last.isBefore(time));
  }

  private Tick tick(Instant time, Instant at) {
    return ticks.computeIfAbsent(time, _ -> new Tick(time, at));
  }

  private <T> Stream<T> all(Class<T> type) {
    return byType
        .computeIfAbsent(type, _ -> history.stream().filter(type::isInstance).toList())
        .stream()
        .map(type::cast);
  }

  private void require(boolean condition, String kind, Object evidence) {
    if (!condition) {
      violations.add(kind + ": " + evidence);
    }
  }

  private static Instant min(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  private static Instant max(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
