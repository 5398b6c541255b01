package io.leasehold.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.servers.Warnings;
import java.time.Duration;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A new provider meets a dead holder's lease, on a server that records no managedFields. */
final class AbandonedLeaseIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String NAME = "abandoned-printer";

  @AutoClose private static final MockKubernetes KUBERNETES = MockKubernetes.start();

  @Test
  void singleAttemptIsRefusedWithAWarningWhoseRemedyWorks() {
    try (KubernetesClient client = KUBERNETES.client();
        Warnings warnings = Warnings.about(NAME)) {
      abandon(client);

      try (LeaseProvider leases = KubernetesLeases.on(client, "default")) {
        assertThat(lease(leases).acquire()).succeedsWithin(TIMEOUT).isEqualTo(false);
      }
      assertThat(warnings.onlyMessage())
          .contains("renewTime", "acquire(maxWait)", "docs/integrations.md");

      try (LeaseProvider leases = KubernetesLeases.on(client, "default")) {
        assertThat(lease(leases).acquire(TIMEOUT)).succeedsWithin(TIMEOUT).isEqualTo(true);
      }
      assertThat(warnings.messages()).as("no warning for a caller that waits").hasSize(1);
    }
  }

  private static Lease lease(LeaseProvider leases) {
    return leases.lease(LeaseSettings.of(NAME, "new", Duration.ofMinutes(1)).withAcquireRetries(1));
  }

  private static void abandon(KubernetesClient client) {
    var object =
        new LeaseBuilder()
            .withNewMetadata()
            .withName(NAME)
            .endMetadata()
            .withNewSpec()
            .withHolderIdentity("former")
            .withLeaseDurationSeconds(1)
            .withRenewTime(ZonedDateTime.parse("2020-01-01T00:00:00Z"))
            .endSpec()
            .build();
    client.leases().resource(object).create();
  }
}
