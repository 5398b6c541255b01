package io.leasehold.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.leasehold.LeaseProvider;
import io.leasehold.testing.CallbackContexts;
import io.leasehold.testing.CallerContext;
import org.junit.jupiter.api.Test;

final class KubernetesContextTest {

  @Test
  void dependentStagesHaveTheProvidersContext() throws Exception {
    CallerContext application = CallerContext.of("application");
    try (MockKubernetes server = MockKubernetes.start();
        KubernetesClient client = server.client();
        LeaseProvider leases = application.call(() -> KubernetesLeases.on(client, "default"))) {
      assertThat(CallbackContexts.of(leases)).containsOnly(application.loaderOnly());
    }
  }
}
