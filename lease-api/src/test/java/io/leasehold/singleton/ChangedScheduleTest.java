package io.leasehold.singleton;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

/** Deployments of another schedule. Times are in UTC in 2027, whose 1 March is a Monday. */
final class ChangedScheduleTest extends DeployedJobBase {

  ChangedScheduleTest() {
    ttl = ofHours(12);
  }

  /** Takes the minute, hour, day, month and weekday, and optionally "in" and a zone. */
  private static UnaryOperator<Singleton.Builder> cron(String text) {
    String[] parts = text.split(" in ", -1);
    ZoneId zone = parts.length > 1 ? ZoneId.of(parts[1]) : UTC;
    return it -> it.calendar(zone, CronExpression.parse("0 " + parts[0])::next);
  }

  private static UnaryOperator<Singleton.Builder> cron(String text, Duration maxLateness) {
    return it -> cron(text).apply(it).maxLateness(maxLateness);
  }

  private static Instant at(String time) {
    return LocalDateTime.parse("2027-" + time).toInstant(UTC);
  }

  private void advanceTo(String then) {
    time.advance(Duration.between(now(), at(then)));
  }

  /** Leaves the record of a job that has run this tick, and has then stopped. */
  private void runOnce(String schedule, String tick) {
    origin = at(tick);
    deploy("old", false, cron(schedule)).close();
    assertRuns(tick);
    ticks.clear();
  }

  private void assertRuns(String expected) {
    assertThat(ticks)
        .map(minute -> Instant.ofEpochSecond(minute * 60))
        .isEqualTo(
            Stream.of(expected.split(" ", -1))
                .filter(it -> !it.isEmpty())
                .map(ChangedScheduleTest::at)
                .toList());
  }

  private void assertMove(String from, String last, String to, String deployed, String runs) {
    runOnce(from, last);
    advanceTo(deployed);
    Singleton moved = deploy("new", true, cron(to));
    assertRuns(runs);
    assertThat(moved.statistics().failing()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "0 3 20 * *, 02-20T03:00, 0 3 1 * *, 03-10T12:00, 03-01T03:00",
    "0 22 * * *, 03-01T22:00, 0 6 * * *, 03-02T12:00, 03-02T06:00",
    "0 3 * * *, 03-01T03:00, 0 3 * * * in Pacific/Auckland, 03-01T21:00, 03-01T14:00",
    "0 3 * * SUN, 03-07T03:00, 0 3 * * MON, 03-09T12:00, 03-08T03:00",
    "0 3 20 3/3 *, 03-20T03:00, 0 3 1 1/3 *, 05-10T12:00, 04-01T03:00"
  })
  void periodOfTheStoredTickRunsImmediately(
      String from, String last, String to, String deployed, String runs) {
    assertMove(from, last, to, deployed, runs);
    assertThat(log.messages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void periodOfTheStoredTickIsReportedIfItIsTooLate(boolean atLeastOnce) {
    runOnce("0 3 20 * *", "02-20T03:00");
    advanceTo("03-10T12:00");
    Singleton moved = deploy("new", atLeastOnce, cron("0 3 1 * *", ofHours(2)));

    assertRuns("");
    assertThat(moved.statistics().failing()).isTrue();
    assertThat(log.onlyMessage()).contains("the tick of 2027-03-01T03:00:00Z, because");
  }

  @ParameterizedTest
  @CsvSource({
    "0 3 1 * *, 03-01T03:00, 0 3 20 * *, 03-25T12:00, 04-20T03:00",
    "0 3 * * MON, 03-01T03:00, 0 3 * * FRI, 03-05T15:00, 03-12T03:00",
    "0 3 1 1 *, 01-01T03:00, 0 3 1 12 *, 12-02T12:00, ''"
  })
  void periodOfTheLastTickGetsNoSecondRun(
      String from, String last, String to, String deployed, String next) {
    assertMove(from, last, to, deployed, "");
    advanceTo(next.isEmpty() ? "12-31T23:59" : next);
    assertRuns(next);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void lateTickThatTheOldScheduleDidNotOweIsNoFailure() {
    runOnce("0 3 * * MON", "03-01T03:00");
    advanceTo("03-05T14:00");
    Singleton moved = deploy("new", false, cron("0 3 * * *", ofHours(2)));
    advanceTo("03-06T02:59");

    assertRuns("");
    assertThat(moved.statistics().failing()).isFalse();
    assertThat(logged("skipped")).isEmpty();
    advanceTo("03-06T03:00");
    assertRuns("03-06T03:00");
  }

  @ParameterizedTest
  @CsvSource({
    "0 3 * * MON-FRI, 03-05T03:00, 0 4 * * MON-FRI, 03-09T12:00, 03-08T03:00 03-09T04:00",
    "0 22 * * *, 03-01T22:00, 0 6 * * *, 03-03T12:00, 03-02T22:00 03-03T06:00",
    "0 3 1 * *, 02-01T03:00, 0 3 20 * *, 03-25T12:00, 03-01T03:00",
    "0 3 1 * *, 02-01T03:00, 0 4 * * *, 03-03T12:00, 03-01T03:00 03-02T04:00 03-03T04:00",
    "0 3 * * *, 03-01T03:00, 20 * * * *, 03-02T05:30, 03-02T03:00 03-02T04:20 03-02T05:20",
    "0 * * * *, 03-01T03:00, 40 */4 * * *, 03-01T05:00, 03-01T04:00 03-01T04:40"
  })
  void dueTickReplacesOnlyItsOwnPeriodOrHalfOfTheSmallerGap(
      String from, String last, String to, String deployed, String runs) {
    assertMove(from, last, to, deployed, runs);
  }

  @Test
  void dueTickThatIsTooLateReplacesNoTickThatCanStillRun() {
    runOnce("0 3 * * *", "03-01T03:00");
    advanceTo("03-02T20:30");
    Singleton moved = deploy("new", false, cron("0 20 * * *", ofHours(2)));

    assertRuns("03-02T20:00");
    assertThat(moved.statistics().failing()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"03-01T04:00, 03-01T05:00", "03-01T14:00, ''"})
  void laterHourGivesTheDateASecondTickOnlyIfItIsStillAhead(String deployed, String runs) {
    assertMove("0 3 * * *", "03-01T03:00", "0 5 * * *", deployed, "");
    advanceTo("03-01T23:59");
    assertRuns(runs);
    assertThat(log.messages()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "0 0 1 * * in Europe/Paris, 01-31T23:00, 0 0 1 * *, 02-10T12:00, ''",
    "0 0 1 * *, 02-01T00:00, 0 0 1 * * in Europe/Paris, 02-28T23:30, 02-28T23:00",
    "0 0 * * * in America/New_York, 03-01T05:00, 0 0 * * * in America/Los_Angeles, 03-01T20:00, ''"
  })
  void changeOfZoneAtMidnightRepeatsNoPeriod(
      String from, String last, String to, String deployed, String runs) {
    assertMove(from, last, to, deployed, runs);
  }

  @Test
  void dateThatIsLostNearMidnightIsLoggedWithTheCommandThatRunsIt() {
    assertMove("0 23 * * *", "03-01T23:00", "0 1 * * *", "03-02T12:00", "");
    String command = log.onlyMessage();
    assertThat(command).endsWith("leasehold jobs run NAME --tick 2027-03-02T01:00:00Z");

    Instant tick = Instant.parse(command.substring(command.lastIndexOf(' ') + 1));
    var _ = Jobs.of(cluster.node("operator"), this::now).run(name, tick);
    time.advance(ofMinutes(1));
    assertRuns("03-02T01:00");
  }

  @Test
  void calendarThatKnowsOnlyItsNextFewTicksIsNotFailing() {
    runOnce("0 3 20 * *", "02-20T03:00");
    advanceTo("03-10T12:00");
    CronExpression monthly = CronExpression.parse("0 0 3 1 * *");
    Singleton moved =
        deploy(
            "new",
            true,
            it ->
                it.calendar(
                    UTC,
                    from -> {
                      if (from.getMonthValue() > 5) {
                        throw new IllegalStateException("the table of holidays has ended");
                      }
                      return monthly.next(from);
                    }));

    assertRuns("03-01T03:00");
    assertThat(moved.statistics().failing()).isFalse();
    assertThat(log.messages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dueTickReplacesAScheduleOfOneTickOnlyIfThatIsNear(boolean near) {
    runOnce("0 3 * * *", "03-01T03:00");
    advanceTo("03-03T12:00");
    Instant only = at(near ? "03-02T04:00" : "03-03T04:00");
    deploy(
        "new",
        true,
        it -> it.calendar(UTC, from -> from.toInstant().isBefore(only) ? only.atZone(UTC) : null));

    assertRuns(near ? "03-02T03:00" : "03-02T03:00 03-03T04:00");
  }
}
