package io.leasehold.server.run;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TickClaimTest {

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);

  private Instant now() {
    return Instant.EPOCH.plusNanos(time.nanos());
  }

  private TickClaim startRun(String host, Duration period) {
    return startRun(cluster.node(host), host, period);
  }

  private TickClaim startRun(LeaseProvider leases, String host, Duration period) {
    return new TickClaim(
        leases,
        LeaseSettings.of("job", host, ofSeconds(10)),
        new TickClaim.Period(period, now()),
        this::now,
        retry -> {
          var _ = time.schedule(ofSeconds(1), retry);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT1S", "PT1M", "PT24H"})
  void claimCoversItsWholePeriodAndNotTheNext(Duration period) {
    assertThat(startRun("a", period).acquire(() -> true)).isCompletedWithValue(true);
    time.advance(period.minusMillis(1));
    assertThat(startRun("b", period).acquire(() -> true)).isCompletedWithValue(false);
    time.advance(ofMillis(1));
    assertThat(startRun("b", period).acquire(() -> true)).isCompletedWithValue(true);
  }

  @Test
  void waiterNeitherTakesTheNextTickNorOutlastsTheClaim() {
    TickClaim waiter = startRun("b", ofMinutes(1));
    assertThat(startRun("a", ofMinutes(1)).acquire(() -> true)).isCompletedWithValue(true);
    assertThat(startRun("c", Duration.ofDays(1)).limit(Duration.ofDays(1))).isEqualTo(ofHours(21));
    assertThat(waiter.limit(ofHours(1))).isEqualTo(ofMinutes(1));

    time.advance(ofSeconds(89));
    assertThat(waiter.acquire(() -> true)).isCompletedWithValue(false);
    time.advance(ofHours(1));
    assertThatThrownBy(waiter.acquire(() -> true)::join).hasMessageContaining("its period ended");
  }

  @Test
  void grantThatArrivesAfterTheDeadlineRunsNothing() {
    TickClaim claim = startRun("a", ofMinutes(1));
    time.advance(ofSeconds(89));
    cluster.disconnect("a");
    CompletableFuture<Boolean> result = claim.acquire(() -> true);
    time.advance(ofSeconds(2));
    cluster.reconnect("a");

    assertThatThrownBy(() -> result.getNow(true)).hasMessageContaining("its period ended");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unknownOutcomeIsRetriedOnlyWhileTheJobsLeaseIsHeld(boolean held) {
    TickClaim claim = startRun("a", ofMinutes(1));
    cluster.disconnect("a");
    CompletableFuture<Boolean> result = claim.acquire(() -> held);
    time.advance(ofSeconds(15));
    cluster.reconnect("a");

    assertThat(result.handle((granted, failure) -> failure == null && granted))
        .isCompletedWithValue(held);
  }

  @Test
  void ownLateGrantIsNotMistakenForAnotherHostsRun() {
    Iterator<CompletableFuture<Boolean>> outcomes =
        List.<CompletableFuture<Boolean>>of(
                CompletableFuture.failedFuture(new LeaseIndeterminateException("no response")),
                CompletableFuture.failedFuture(new LeaseUnavailableException("not sent")),
                CompletableFuture.completedFuture(false), // the first request still holds the claim
                CompletableFuture.completedFuture(true))
            .iterator();
    TimedLease lease = returning(TimedLease.class, outcomes::next);
    TickClaim claim =
        startRun(returning(LeaseProvider.class, () -> Optional.of(lease)), "a", ofMinutes(1));

    CompletableFuture<Boolean> result = claim.acquire(() -> true);
    time.advance(ofSeconds(3));

    assertThat(result).isCompletedWithValue(true);
  }

  private static <T> T returning(Class<T> type, Supplier<?> results) {
    return proxy(type, (_, _, _) -> results.get());
  }
}
