package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.core.StoreMemory;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterUsage;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A member warns near its limits, and polls the others only while it is more than half full. */
final class UsageMonitorTest {
  private final VirtualTime time = new VirtualTime();
  private StoreState store = StoreState.INITIAL;
  private final Accounts accounts = new Accounts(ClientPortConfig.of(1), () -> store);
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

  private Optional<String> warningWithCheckpoints(int count) {
    store = StoreState.INITIAL.with(new StoreMemory(true, count, 0, StoreMemory.CLOSED.ttls()));
    return warningAfter(0);
  }

  @Test
  void checkpointsWarnFromFourFifthsOfTheClientsShareEvenWithoutAClient() {
    assertThat(warningWithCheckpoints(719_999)).isEmpty();
    assertThat(warningWithCheckpoints(720_000).orElseThrow())
        .contains("has 720000 checkpoints", "clients at 900000", "delete unused ones");
    assertThat(warningWithCheckpoints(1_000_000)).isPresent();
    assertThat(warningWithCheckpoints(719_999)).isEmpty();
  }

  @Test
  void shippedAlertForCheckpointsStartsWithTheWarning() throws IOException {
    Matcher rule =
        Pattern.compile("leasehold_checkpoints\\) >= (\\d+)")
            .matcher(Files.readString(Path.of("../docs/prometheus-alerts.yml")));
    assertThat(rule.find()).isTrue();
    int threshold = Integer.parseInt(rule.group(1));

    assertThat(warningWithCheckpoints(threshold - 1)).isEmpty();
    assertThat(warningWithCheckpoints(threshold)).isPresent();
  }
}
