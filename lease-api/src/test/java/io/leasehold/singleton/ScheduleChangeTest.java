package io.leasehold.singleton;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

/** A deployment that changes a job's schedule, and a failover that does not. */
final class ScheduleChangeTest extends JobTestBase {

  private static final Instant MIDNIGHT = Instant.parse("2026-01-01T00:00:00Z");

  /** Each has a tick at 01:00. */
  enum Plan {
    FIVE_MINUTES(job -> job.every(ofMinutes(5))),
    HALF_HOURLY(job -> job.every(ofMinutes(30))),
    HOURLY(job -> job.every(ofHours(1))),
    EVERY_DAY(job -> job.every(ofHours(24), ofHours(1))),
    DAILY(job -> job.daily(LocalTime.of(1, 0), UTC)),
    CRON_FIVE_MINUTES(job -> job.calendar(UTC, CronExpression.parse("0 */5 * * * *")::next)),
    CRON_HALF_HOURLY(job -> job.calendar(UTC, CronExpression.parse("0 */30 * * * *")::next)),
    CRON_HOURLY(job -> job.calendar(UTC, CronExpression.parse("0 0 * * * *")::next));

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final UnaryOperator<Singleton.Builder> schedule;

    Plan(UnaryOperator<Singleton.Builder> schedule) {
      this.schedule = schedule;
    }
  }

  private final List<String> ticks = new ArrayList<>();

  ScheduleChangeTest() {
    ttl = ofMinutes(2);
    origin = MIDNIGHT.plus(ofHours(1));
  }

  private Singleton deploy(Singleton.Builder builder, UnaryOperator<Singleton.Builder> schedule) {
    Singleton started =
        schedule
            .apply(builder)
            .startAsync(context ->
                CompletableFuture.completedStage(
                    ticks.add(LocalTime.ofInstant(context.tickTime(), UTC).toString())));
    time.runDue();
    return started;
  }

  private void runFor(Duration length, String node, Plan plan) {
    Singleton singleton = deploy(builder(node), plan.schedule);
    time.advance(length);
    assertThat(singleton.shutdown()).isCompleted();
  }

  static Stream<Arguments> changes() {
    return Stream.of(Plan.values())
        .flatMap(from -> Stream.of(Plan.values()).map(to -> List.of(from, to)))
        .flatMap(plans ->
            Stream.of(ofSeconds(590), ofMinutes(10), ofMinutes(25), ofMinutes(50))
                .map(after -> Arguments.of(plans.get(0), plans.get(1), after)));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void changeRepeatsNoTickAndRunsTheNextOnTime(Plan from, Plan to, Duration after) {
    runFor(after, "a", from);
    runFor(ofMinutes(61).minus(after), "b", to);

    assertThat(ticks).startsWith("01:00").doesNotHaveDuplicates();
    assertThat(ticks.contains("02:00")).isEqualTo(to != Plan.DAILY && to != Plan.EVERY_DAY);
  }

  @ParameterizedTest
  @EnumSource(names = {"HALF_HOURLY", "DAILY"})
  void changeIsAlsoDetectedOnAClockThatBeginsIn1970(Plan to) {
    origin = Instant.EPOCH.plus(ofHours(1));
    runFor(ofMinutes(10), "a", Plan.HOURLY);
    runFor(ofMinutes(10), "b", to);

    assertThat(ticks).containsExactly("01:00");
    assertThat(log.messages()).singleElement().asString().contains("under another schedule");
  }

  @Test
  void laterHolderSkipsTheTickAfterTheOtherClaimsHaveExpired() {
    runFor(ofMinutes(10), "a", Plan.FIVE_MINUTES);
    runFor(ofMinutes(15), "b", Plan.HOURLY);
    runFor(ofMinutes(10), "c", Plan.HOURLY);

    assertThat(ticks).containsExactly("01:00", "01:05", "01:10");
  }

  @Test
  void lateTickThatTheOtherScheduleCannotHaveRunStarts() {
    runFor(ofMinutes(10), "a", Plan.HOURLY);
    time.advance(ofMinutes(25));
    runFor(ofMinutes(1), "b", Plan.HALF_HOURLY);

    assertThat(ticks).containsExactly("01:00", "01:30");
  }

  @ParameterizedTest
  @EnumSource
  void failoverUnderAnUnchangedScheduleRunsItsLateTick(Plan plan) {
    runFor(ofMinutes(1), "a", plan);
    time.advance(ofHours(24));
    runFor(ofSeconds(1), "b", plan);

    assertThat(ticks).containsExactly("01:00", "01:00");
    assertThat(log.messages()).isEmpty();
  }

  /** The earlier claims are too recent to be ruled out by their age. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failoverOfAFrequentJobRunsItsLateTickBesideItsOwnClaims(boolean calendar) {
    UnaryOperator<Singleton.Builder> schedule =
        calendar
            ? job -> job.calendar(UTC, CronExpression.parse("*/10 * * * * *")::next)
            : job -> job.every(ofSeconds(10));
    Singleton first = deploy(builder("a"), schedule);
    time.advance(ofSeconds(19));
    assertThat(first.shutdown()).isCompleted();
    time.advance(ofSeconds(4));
    deploy(builder("b"), schedule);

    assertThat(ticks).containsExactly("01:00", "01:00:10", "01:00:20");
  }

  @ParameterizedTest
  @EnumSource(names = {"FIVE_MINUTES", "CRON_FIVE_MINUTES"})
  void ownClaimThatOutlivedAnOutageOfTheStoreSkipsNoTick(Plan plan) {
    runFor(ofSeconds(1), "a", plan);
    origin = origin.plus(ofHours(7)); // The wall clock advances, but lease time does not.
    runFor(ofSeconds(1), "b", plan);

    assertThat(ticks).containsExactly("01:00", "08:00");
  }

  @Test
  void otherLeasesUnderTheClaimsPrefixSkipNoTick() {
    for (String lease : List.of("/tick/7", "/tick/inner/tick/7")) {
      String owner = lease.contains("inner") ? "a#tick" : "a";
      var _ = cluster.node("a").timedLease(name + lease, owner).orElseThrow().acquire(ofHours(1));
    }
    runFor(ofSeconds(1), "a", Plan.HOURLY);

    assertThat(ticks).containsExactly("01:00");
  }

  @Test
  void failedListingIsRepeated() {
    List<Boolean> calls = new ArrayList<>();
    deployWithListing(() ->
        calls.add(true) && calls.size() == 1
            ? CompletableFuture.failedStage(new LeaseUnavailableException("no quorum"))
            : CompletableFuture.completedStage(List.of()));
    assertThat(ticks).isEmpty();

    time.advance(ofSeconds(5));
    assertThat(ticks).containsExactly("01:00");
  }

  @Test
  void clientThatMayNotListRunsItsLateTick() {
    deployWithListing(() -> CompletableFuture.failedStage(new LeaseDeniedException("denied")));

    assertThat(ticks).containsExactly("01:00");
  }

  @Test
  void listingWithoutAResponseDelaysNoLaterTick() {
    deployWithListing(CompletableFuture::new);
    time.advance(ofHours(1));

    assertThat(ticks).containsExactly("02:00");
  }

  private void deployWithListing(Supplier<CompletionStage<?>> listing) {
    LeaseInspector inspector = proxy(LeaseInspector.class, (self, method, values) -> listing.get());
    LeaseProvider provider =
        proxy(
            LeaseProvider.class,
            (self, method, values) ->
                method.getName().equals("inspector")
                    ? inspector
                    : method.invoke(cluster.node("a"), values));
    deploy(
        Singleton.builder(provider, LeaseSettings.of(name, "a", ttl))
            .timer(time)
            .clock(() -> origin.plusNanos(time.nanos())),
        Plan.HOURLY.schedule);
  }
}
