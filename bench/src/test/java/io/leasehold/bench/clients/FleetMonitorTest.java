package io.leasehold.bench.clients;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FleetMonitorTest {

  private long now;
  private final FleetMonitor monitor = new FleetMonitor(() -> SECONDS.toNanos(now));
  private final FakeClient fast = new FakeClient();
  private final FakeClient slow = new FakeClient();

  @BeforeEach
  void connect() {
    monitor.add(fast);
    monitor.add(slow);
    renew(fast, 1, 1);
    renew(slow, 1, 1);
  }

  @Test
  void renewalSentBeforeTheFaultDoesNotCountAsServed() {
    monitor.fault(SECONDS.toNanos(3));
    renew(slow, 2, 4);
    renew(fast, 4, 4);
    assertThat(monitor.served()).isEqualTo(1);

    renew(slow, 7, 8);
    assertReport(0, 2, 5);
  }

  @Test
  void recoveryCountsFromTheFirstOfOverlappingFaults() {
    monitor.fault(SECONDS.toNanos(2));
    renew(fast, 3, 3);
    monitor.fault(SECONDS.toNanos(4));
    renew(fast, 5, 5);
    renew(slow, 6, 6);
    assertReport(0, 3, 4);
  }

  @Test
  void clientWithSeveralLossesCountsOnceAndOnlyInTheNextReport() {
    slow.onLoss.run();
    slow.onLoss.run();
    renew(slow, 2, 2);
    assertReport(1, 0, 0);
    assertReport(0, 7, 0);
  }

  private void renew(FakeClient client, long sent, long acknowledged) {
    now = acknowledged;
    client.renewed = OptionalLong.of(SECONDS.toNanos(sent));
    monitor.sample();
  }

  private void assertReport(int losers, long validity, long recovery) {
    assertThat(FleetMonitor.Report.decode(monitor.takeReport().encode()))
        .isEqualTo(
            new FleetMonitor.Report(losers, SECONDS.toNanos(validity), SECONDS.toNanos(recovery)));
  }

  private static final class FakeClient implements FleetStore.Client {
    Runnable onLoss = () -> {};
    OptionalLong renewed = OptionalLong.empty();

    @Override
    public void hold(Runnable handler) {
      onLoss = handler;
    }

    @Override
    public OptionalLong renewedNanos() {
      return renewed;
    }
  }
}
