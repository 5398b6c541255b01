package io.leasehold.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Client;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.etcd.EtcdLeases;
import io.leasehold.etcd.EtcdProcess;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Pekko on a store that ignores the key {@code reclaim}. */
@EnabledIf(value = EtcdProcess.IS_ON_THE_PATH, disabledReason = EtcdProcess.IS_MISSING)
final class PekkoOnEtcdIT {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void leaseStaysHeldIfItsProviderClosesWhileTheActorSystemRuns(@TempDir Path directory)
      throws Exception {
    try (EtcdProcess etcd = EtcdProcess.start(directory);
        Client client = Client.builder().endpoints("http://127.0.0.1:" + etcd.port()).build();
        LeaseProvider other = EtcdLeases.onAnyVersion(client)) {
      LeaseProvider leases = EtcdLeases.onAnyVersion(client);
      try (PekkoNode node = PekkoNode.start(leases, "leasehold.pekko.reclaim = on")) {
        try (leases) {
          assertThat(node.lease("printer", "a").acquire()).succeedsWithin(LIMIT).isEqualTo(true);
        }

        assertThat(other.lease(LeaseSettings.of("printer", "b", LIMIT)).acquire())
            .succeedsWithin(LIMIT)
            .isEqualTo(false);
      }
    }
  }
}
