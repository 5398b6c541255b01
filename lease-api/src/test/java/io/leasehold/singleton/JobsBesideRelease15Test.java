package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.ZoneOffset.UTC;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.time.LocalTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that share their lease with release 15, or cannot rule that out. */
final class JobsBesideRelease15Test extends DeployedJobBase {

  private final InterceptedStore store = new InterceptedStore();
  private final Lease old = cluster.node("old").lease(LeaseSettings.of(name, "old", ttl));

  @Override
  LeaseProvider provider(String node) {
    return store.on(cluster.node(node));
  }

  private Singleton.Builder atOne(Singleton.Builder builder) {
    return builder.daily(LocalTime.of(1, 0), UTC);
  }

  private void releaseOld() {
    assertThat(old.release()).isCompleted();
    time.runDue();
  }

  private void fail(String call) {
    store.replace(call, _ -> failedStage(new LeaseUnavailableException("no quorum")));
  }

  /** A plain lease stands in for a holder of release 15, which has claimed no tick. */
  @ParameterizedTest
  @CsvSource({"false, PT59M, 1", "false, PT61M, 0", "true, PT20H, 1", "true, PT22H, 0"})
  void successorOfRelease15AppliesItsLateness(boolean atLeastOnce, Duration late, int runs) {
    assertThat(old.acquire()).isCompletedWithValue(true);
    deploy("a", atLeastOnce, it -> it.every(ofDays(1)));
    time.advance(ofDays(3).plus(late));
    releaseOld();
    assertThat(ticks).hasSize(runs);
    assertThat(log.messages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void laterGrantHonoursAClaimAndReportsTheTicksBeforeIt(boolean atLeastOnce) {
    deploy("a", atLeastOnce, HOURLY).close();
    time.advance(ofMinutes(125));
    assertThat(
            cluster
                .node("old")
                .timedLease(name + "/tick/2", "old#tick")
                .orElseThrow()
                .acquire(ofHours(1)))
        .isCompletedWithValue(true);
    deploy("b", atLeastOnce, HOURLY);
    time.advance(ofHours(1));
    assertThat(ticks).containsExactly(0L, 180L);
    assertThat(log.onlyMessage()).contains("01:00:00Z", "release 15");
  }

  @Test
  void latestOfManyClaimsIsHonoured() {
    time.advance(ofHours(29).plusMinutes(5));
    for (int tick = 10; tick <= 29; tick++) {
      var claim = cluster.node("old").timedLease(name + "/tick/" + tick, "old#tick").orElseThrow();
      assertThat(claim.acquire(ofHours(1))).isCompletedWithValue(true);
    }
    deploy("a", true, HOURLY);
    time.advance(ofHours(1));
    assertThat(ticks).containsExactly(30 * 60L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void successWhoseClaimFailedIsPassedOnByTheNextGrant(boolean upgradedMeanwhile) {
    store.upgraded = false;
    task = _ -> after(ofSeconds(1));
    Singleton first = deploy("a", true, HOURLY);
    fail("TimedLease.acquire");
    cluster.disconnect("a");
    time.advance(ofMinutes(15));
    store.heal();
    store.upgraded = upgradedMeanwhile;
    cluster.reconnect("a");
    time.advance(ofMinutes(15));
    first.close();
    deploy("b", true, HOURLY);
    time.advance(ofMinutes(30));
    assertThat(ticks).containsExactly(0L, 60L);
  }

  @Test
  void claimOfASuccessWhoseResponseIsLostEndsItsRetries() {
    store.upgraded = false;
    task = _ -> after(ofSeconds(1));
    SingletonStatistics statistics = deploy("a", true, HOURLY).statistics();
    store.replace(
        "TimedLease.acquire",
        claim -> claim.get().thenCompose(_ -> failedStage(new LeaseUnavailableException("lost"))));
    time.advance(ofSeconds(1));
    store.heal();
    time.advance(ofMinutes(1));
    assertThat(statistics.failing()).isFalse();
  }

  /** A claim of the tick at 01:00 would last until 02:00, or with a period of a day until 22:00. */
  @ParameterizedTest
  @CsvSource({
    "false, true, PT100M, 1",
    "false, true, PT3H, 0",
    "false, false, PT21H, 1",
    "false, false, PT23H, 0",
    "true, true, PT23H, 1"
  })
  void newJobThatCouldNotConnectReportsADefaultTickWhoseClaimCouldHaveExpired(
      boolean atLeastOnce, boolean calendar, Duration outage, int runs) {
    var _ = cluster.node("a");
    cluster.disconnect("a");
    Singleton job =
        deploy("a", atLeastOnce, calendar ? this::atOne : it -> it.every(ofDays(1), ofHours(1)));
    time.advance(outage);
    cluster.reconnect("a");
    time.advance(ofMinutes(10));
    assertThat(job.fencingToken()).isPresent();
    assertThat(ticks).hasSize(runs);
    assertThat(logged("release 15")).hasSize(1 - runs);
    assertThat(job.statistics().failing()).isEqualTo(runs == 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"before", "during", "disconnected"})
  void defaultTickIsReportedIfRelease15HeldTheJobForLongerThanItsClaim(String successor) {
    Singleton first = deploy("a", false, this::atOne);
    var _ = old.acquire(ofHours(1));
    if (successor.equals("disconnected")) {
      cluster.disconnect("a");
    } else {
      if (successor.equals("before")) {
        deploy("b", false, this::atOne);
      }
      first.close();
    }
    time.advance(ofHours(3));
    if (successor.equals("during")) {
      deploy("b", false, this::atOne);
    }
    cluster.reconnect("a");
    // A queued instance looks at the holder once an hour.
    time.advance(ofMinutes(successor.equals("disconnected") ? 61 : 1));
    releaseOld();
    time.advance(ofDays(1));
    assertThat(ticks).containsExactly(1_500L);
    assertThat(logged("release 15")).singleElement().asString().contains("01-01T01:00:00Z");
  }

  @Test
  void tickThatRelease15LeftUnclaimedRuns() {
    deploy("a", false, this::atOne).close();
    assertThat(old.acquire()).isCompletedWithValue(true);
    deploy("b", false, this::atOne);
    time.advance(ofMinutes(119));
    releaseOld();
    assertThat(ticks).containsExactly(60L);
  }

  @Test
  void lateTickRunsAfterAHolderOfThisReleaseThatSavedNothing() {
    deploy("a", false, this::atOne).close();
    time.advance(ofHours(3));
    fail("Checkpoint.saveAsync");
    deploy("b", false, this::atOne);
    deploy("c", false, this::atOne);
    cluster.crash("b");
    store.heal();
    time.advance(ofMinutes(15));
    assertThat(nodes).containsExactly("c");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void firstHolderThatSavedNothingIsNotTakenForRelease15(boolean atLeastOnce) {
    time.advance(ofMinutes(70));
    fail("Checkpoint.saveAsync");
    deploy("a", atLeastOnce, this::atOne);
    deploy("b", atLeastOnce, this::atOne);
    cluster.crash("a");
    store.heal();
    time.advance(ofDays(1));
    assertThat(ticks).containsExactly(1_500L);
  }

  @Test
  void ownGrantDoesNotHideThatRelease15HeldTheJob() {
    deploy("a", false, this::atOne).close();
    assertThat(old.acquire()).isCompletedWithValue(true);
    deploy("b", false, this::atOne);
    fail("Lease.acquire");
    time.advance(ofHours(3));
    releaseOld();
    store.heal();
    time.advance(ofDays(1));
    assertThat(ticks).containsExactly(1_500L);
    assertThat(logged("release 15")).singleElement().asString().contains("01-01T01:00:00Z");
  }

  @ParameterizedTest
  @CsvSource({"false, PT59M", "true, PT61M"})
  void tickOfAHolderOnClaimsThatDiesAtTheUpgradeIsReported(boolean atLeastOnce, Duration death) {
    store.upgraded = false;
    task = _ -> after(ofMinutes(30));
    deploy("a", atLeastOnce, this::atOne);
    time.advance(death);
    cluster.crash("a");
    store.upgraded = true;
    time.advance(ofMinutes(2));
    deploy("b", atLeastOnce, this::atOne);
    time.advance(ofDays(1));
    assertThat(nodes).containsOnlyOnce("b");
    assertThat(logged("saved no record")).singleElement().asString().contains("01-01T01:00:00Z");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newJobWithoutAPredecessorReportsNoEarlierTick(boolean atLeastOnce) {
    time.advance(ofMinutes(70));
    deploy("a", atLeastOnce, this::atOne);
    assertThat(log.messages()).isEmpty();
  }
}
