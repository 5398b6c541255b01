package io.leasehold.raft;

import static io.leasehold.raft.internal.lease.ClientDriver.CLOSE_TIMEOUT;
import static io.leasehold.raft.internal.lease.ClientDriver.REQUEST_TIMEOUT;
import static io.leasehold.raft.internal.lease.ClientDriver.SESSION_TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LargeMarginTest {

  private final VirtualTime time = new VirtualTime();
  private final ManualStore store = new ManualStore(time);
  private final List<LeaseLost> losses = new ArrayList<>();

  @Test
  void lossBeforeTheFirstRenewalNamesTheMargin() {
    hold(0.7, LeaseSettings.of("printer", "a", Duration.ofSeconds(3)));

    time.advance(Duration.ofSeconds(3));

    assertThat(losses).extracting(LeaseLost::reason).containsExactly(LeaseLost.Reason.UNREACHABLE);
    assertThat(losses.getFirst().message())
        .contains("margin", "900 ms", "every 1 s", "renewalInterval")
        .doesNotContain("quorum");
  }

  /** In the last case, the session is renewed in time: three times per session TTL. */
  @ParameterizedTest
  @CsvSource({"0.2, 3000, 1500", "0.6, 3000, 1000", "0.7, 3000, 300", "0.7, 60000, 20000"})
  void workingSettingsKeepTheLeaseAndAreNotBlamedForAnOutage(
      double margin, long ttlMillis, long intervalMillis) {
    Duration ttl = Duration.ofMillis(ttlMillis);
    hold(
        margin,
        LeaseSettings.of("printer", "a", ttl)
            .withRenewalInterval(Duration.ofMillis(intervalMillis)));
    time.advance(ttl.multipliedBy(5));
    assertThat(losses).isEmpty();

    store.holdProposals();
    time.advance(ttl);

    assertThat(losses).hasSize(1);
    assertThat(losses.getFirst().message()).contains("quorum").doesNotContain("margin");
  }

  private void hold(double margin, LeaseSettings settings) {
    ClientDriver client =
        new ClientDriver(
            store,
            time,
            time,
            Runnable::run,
            () -> new SessionId(1, 1),
            new ClientDriver.Options(margin, REQUEST_TIMEOUT, SESSION_TTL, CLOSE_TIMEOUT));
    Lease lease = client.lease(settings);
    lease.onLost(losses::add);
    var acquired = lease.acquire();
    time.advance(ClientFixture.PAST_LINGER);
    assertThat(acquired).isCompletedWithValue(true);
  }
}
