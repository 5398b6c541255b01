package io.leasehold.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.ClientHealth;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.HealthView;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ClientRoleHealthTest {

  private volatile Optional<String> warning = Optional.of("cannot be reloaded");

  @Test
  void clientsWarningDegradesHealthWithoutFailingAProbe() {
    ClientHealth serving = new ClientHealth(Optional.of("n1"), Optional.of("n1"), Optional.empty());
    try (HttpNodes nodes = new HttpNodes();
        NodeHttp http =
            NodeHttp.startClient(
                HttpNodes.ANY_PORT,
                HttpAccess.of(HttpNodes.ANY_PORT, Optional.empty()),
                "c1",
                nodes.cluster.node("n1"),
                () -> completedFuture(serving),
                () -> warning,
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))) {
      NodeClient client = NodeClient.of(new HostPort(HostPort.LOOPBACK, http.port()));
      assertThat(client.health().join())
          .isEqualTo(
              new HealthView(
                  null, null, "c1", true, "DEGRADED", false, "n1", "cannot be reloaded"));

      warning = Optional.empty();
      assertThat(client.health().join().state()).isEqualTo("READY");
    }
  }
}
