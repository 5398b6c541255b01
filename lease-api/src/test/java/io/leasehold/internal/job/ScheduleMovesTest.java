package io.leasehold.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.job.CalendarTimes.Frequency;
import io.leasehold.internal.job.JobRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Moves schedules at random, and counts the periods with no run and with several, beside release
 * 16's rule. {@code -Dmoves=20000} makes more moves of each kind, and {@code -Dseed=7} other ones.
 */
final class ScheduleMovesTest {

  private static final long SEED = Long.getLong("seed", 1);
  private static final int MOVES = Integer.getInteger("moves", 1_000);

  private static final Pattern ABANDONED =
      Pattern.compile("abandoned (?:the tick of|.*? ticks from) (\\S+Z)(?: to (\\S+Z))?, because");

  private static final List<ZoneId> ZONES =
      Stream.of(
              "UTC",
              "Europe/Paris",
              "America/New_York",
              "America/Los_Angeles",
              "Asia/Kolkata",
              "Pacific/Auckland")
          .map(ZoneId::of)
          .toList();

  enum Kind {
    /** The new version takes over immediately. */
    PLAIN,
    /** No instance runs for up to three periods, or six days of a daily schedule. */
    BACKLOG,
    /** The lease passes back and forth between both versions, for up to two periods. */
    SIDE_BY_SIDE,
    /** The same, and the old version has release 16's rule, by which it can drop a period. */
    BESIDE_RELEASE_16,
    /** Half of these moves change only the zone. */
    OTHER_ZONE,
    OTHER_ZONE_WITH_BACKLOG
  }

  /** The time in which one version holds the job. */
  private record Hold(CalendarTimes schedule, boolean isOld, Instant from, Instant until) {}

  private static final class Counts {
    int lost;
    int lostOutsideMargins;
    int doubled;
  }

  static Stream<Arguments> moves() {
    return Stream.of(Kind.values())
        .flatMap(kind -> Stream.of(Frequency.values()).map(it -> Arguments.of(kind, it)));
  }

  @ParameterizedTest
  @MethodSource("moves")
  void periodIsLostOnlyBetweenZonesOrWithinTheMargins(Kind kind, Frequency frequency) {
    SplittableRandom random = new SplittableRandom(SEED);
    Counts today = new Counts();
    Counts before = new Counts();
    for (int i = 0; i < MOVES; i++) {
      List<Hold> holds = deployment(kind, frequency, random);
      count(holds, runs(holds, kind == Kind.BESIDE_RELEASE_16, false), today);
      count(holds, runs(holds, true, true), before);
    }

    String result =
        "seed %s, %s moves, %s %s: no run %s (release 16: %s), several runs %s (%s)"
            .formatted(
                SEED,
                MOVES,
                kind,
                frequency,
                today.lost,
                before.lost,
                today.doubled,
                before.doubled);
    System.out.println(result);
    assertThat(today.lost).as(result).isLessThanOrEqualTo(before.lost);
    if (kind == Kind.PLAIN || kind == Kind.BACKLOG) {
      assertThat(today.doubled).as(result).isLessThanOrEqualTo(before.doubled);
    }
    if (kind != Kind.BESIDE_RELEASE_16) {
      assertThat(today.lostOutsideMargins).as(result).isZero();
    }
  }

  private static List<Hold> deployment(Kind kind, Frequency frequency, SplittableRandom random) {
    int zone = random.nextInt(ZONES.size());
    CalendarTimes from = CalendarTimes.random(frequency, ZONES.get(zone), random);
    CalendarTimes to = CalendarTimes.random(frequency, from.zone(), random);
    if (kind == Kind.OTHER_ZONE || kind == Kind.OTHER_ZONE_WITH_BACKLOG) {
      ZoneId other = ZONES.get((zone + random.nextInt(1, ZONES.size())) % ZONES.size());
      to = (random.nextBoolean() ? from : to).in(other);
    }
    Duration period = Duration.ofDays(frequency.days);
    Instant now = Instant.parse("2027-01-01T00:00:00Z").plus(upTo(Duration.ofDays(365), random));
    List<Hold> holds = new ArrayList<>();
    holds.add(new Hold(from, true, now.minus(period.multipliedBy(7)), now));
    if (kind == Kind.BACKLOG || kind == Kind.OTHER_ZONE_WITH_BACKLOG) {
      now = now.plus(upTo(period.multipliedBy(frequency.days == 1 ? 6 : 3), random));
    } else if (kind == Kind.SIDE_BY_SIDE || kind == Kind.BESIDE_RELEASE_16) {
      for (int i = 0; i < 4; i++) {
        Instant until = now.plus(upTo(period.dividedBy(2), random));
        holds.add(new Hold(i % 2 == 0 ? to : from, i % 2 == 1, now, until));
        now = until;
      }
    }
    holds.add(new Hold(to, false, now, now.plus(period.multipliedBy(7))));
    return holds;
  }

  private static Duration upTo(Duration longest, SplittableRandom random) {
    return Duration.ofSeconds(random.nextLong(longest.toSeconds()));
  }

  /** Returns the period of each tick that has run or raised an alert, in its holder's zone. */
  private static List<LocalDate> runs(List<Hold> holds, boolean oldIs16, boolean newIs16) {
    List<LocalDate> periods = new ArrayList<>();
    Hold first = holds.getFirst();
    JobRecord record = rulesOf(first).create(first.from(), 0);
    for (Hold hold : holds) {
      JobRules rules = rulesOf(hold);
      Instant now = hold.from();
      if (hold.isOld() ? oldIs16 : newIs16) {
        record = Release16Rule.reschedule(rules, record, now);
      }
      while (!now.isAfter(hold.until())) {
        JobRules.Change review = rules.review(record, now);
        review.reports().forEach(it -> periods.addAll(abandoned(it.text(), hold.schedule())));
        record = review.record();
        Instant tick = rules.dueTick(record, now);
        if (tick == null) {
          now = rules.nextReview(record, now);
        } else {
          periods.add(hold.schedule().periodOf(tick));
          record = rules.end(rules.start(record, now), Outcome.SUCCEEDED, "", now, 0);
        }
      }
    }
    return periods;
  }

  private static List<LocalDate> abandoned(String report, CalendarTimes schedule) {
    Matcher range = ABANDONED.matcher(report);
    if (!range.lookingAt()) {
      return List.of();
    }
    Instant first = Instant.parse(range.group(1));
    Instant last = range.group(2) == null ? first : Instant.parse(range.group(2));
    return Stream.iterate(first, tick -> !tick.isAfter(last), schedule::after)
        .map(schedule::periodOf)
        .toList();
  }

  private static JobRules rulesOf(Hold hold) {
    return new JobRules(hold.schedule(), true, null, "holder");
  }

  private static void count(List<Hold> holds, List<LocalDate> runs, Counts counts) {
    CalendarTimes from = holds.getFirst().schedule();
    CalendarTimes to = holds.getLast().schedule();
    for (LocalDate period = runs.getFirst();
        !period.isAfter(runs.getLast());
        period = to.frequency().periodAfter(period)) {
      int count = Collections.frequency(runs, period);
      if (count > 1) {
        counts.doubled++;
      } else if (count == 0) {
        counts.lost++;
        boolean isExact =
            from.zone().equals(to.zone())
                && !isNearAnotherPeriod(to.tickOf(period), from)
                && !isNearAnotherPeriod(from.tickOf(period), to);
        counts.lostOutsideMargins += isExact ? 1 : 0;
      }
    }
  }

  private static boolean isNearAnotherPeriod(Instant tick, CalendarTimes other) {
    Duration margin =
        other.frequency().days == 1 ? Duration.ofHours(3) : Duration.ofDays(1).minusSeconds(1);
    Instant near = other.after(tick.minus(margin).minusMillis(1));
    return !near.isAfter(tick.plus(margin)) && !other.periodOf(near).equals(other.periodOf(tick));
  }
}
