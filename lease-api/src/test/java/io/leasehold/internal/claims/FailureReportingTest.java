package io.leasehold.internal.claims;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.contract.Losses;
import io.leasehold.servers.Warnings;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The cause of a failure that is retried in the background reaches the user. */
final class FailureReportingTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final LeaseSettings PRINTER = LeaseSettings.of("printer", "a", TTL);
  private static final String CAUSE = "certificate has expired";

  private final RuntimeException failure = new LeaseUnavailableException(CAUSE);
  private final VirtualTime time = new VirtualTime();
  private final ScriptedStore store = new ScriptedStore();
  private final StoreLeases leases = VirtualLeases.on(store, time, time, Runnable::run, () -> {});

  @Test
  void waitersLogOneWarningPerOutage() {
    try (Warnings warnings = Warnings.about(CAUSE)) {
      leases.lease(PRINTER).acquire(Duration.ofHours(1));
      leases.lease(PRINTER.withName("scanner")).acquire(Duration.ofHours(1));

      forTwoMinutes(() -> store.acquires.forEach(ask -> ask.completeExceptionally(failure)));
      assertThat(warnings.messages()).hasSize(1);

      forTwoMinutes(() -> store.acquires.forEach(ask -> ask.complete(OptionalLong.empty())));
      forTwoMinutes(() -> store.acquires.forEach(ask -> ask.completeExceptionally(failure)));
      assertThat(warnings.messages()).hasSize(2);
    }
  }

  @Test
  void lossNamesTheLastRenewalFailure() {
    Losses losses = Losses.of(held());

    forTwoMinutes(() -> store.renewals.forEach(renewal -> renewal.completeExceptionally(failure)));

    assertThat(losses.seen().getFirst().message()).contains(CAUSE);
  }

  @Test
  void failedReleaseNamesItsCause() {
    CompletionStage<Void> released = held().release();

    forTwoMinutes(() -> store.releases.forEach(release -> release.completeExceptionally(failure)));

    assertThat(awaitFailure(released, Duration.ZERO)).hasMessageContaining(CAUSE);
  }

  private Lease held() {
    Lease lease = leases.lease(PRINTER);
    lease.acquire();
    store.acquires.getFirst().complete(OptionalLong.of(1));
    return lease;
  }

  private void forTwoMinutes(Runnable respond) {
    for (int second = 0; second < 120; second++) {
      respond.run();
      time.advance(Duration.ofSeconds(1));
    }
  }
}
