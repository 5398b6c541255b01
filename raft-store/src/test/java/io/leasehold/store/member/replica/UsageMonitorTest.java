package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterUsage;
import io.leasehold.time.VirtualTime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A member polls the others only while it is more than half full. */
final class UsageMonitorTest {
  private final VirtualTime time = new VirtualTime();
  private final Accounts accounts = new Accounts(ClientPortConfig.of(1), () -> StoreState.INITIAL);
  private final UsageMonitor monitor = new UsageMonitor("n1", accounts, this::poll, time);
  private int polls;

  private CompletableFuture<ClusterUsage> poll() {
    polls++;
    return CompletableFuture.completedFuture(
        ClusterUsage.newBuilder().setFleetWarning("no fit").build());
  }

  private Optional<String> warningAfter(int clients) {
    accounts.addClient("a", clients);
    time.advance(UsageMonitor.REPORT_INTERVAL);
    monitor.tick();
    return monitor.warning();
  }

  @Test
  void warningsFollowTheUsage() {
    assertThat(warningAfter(1_000)).isEmpty();
    assertThat(polls).isZero();
    assertThat(warningAfter(1)).contains("no fit");
    assertThat(warningAfter(599).orElseThrow()).contains("identity a has 1600", "no fit");
    assertThat(polls).isOne();
    assertThat(warningAfter(-600)).isEmpty();
  }
}
