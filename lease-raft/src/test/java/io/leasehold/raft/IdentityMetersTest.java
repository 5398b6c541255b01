package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.internal.meters.IdentityMeters;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.Resource;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Accounts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The number of series does not grow with the number of identities. */
final class IdentityMetersTest {
  @Test
  void largestIdentitiesReplaceSmallerOnesUntilClosed() {
    MeterRegistry registry = new SimpleMeterRegistry();
    Accounts accounts = new Accounts(ClientPortConfig.CLOSED, () -> StoreState.INITIAL);
    IdentityMeters meters = new IdentityMeters(registry, "shop", "n1", accounts.report());
    for (int i = 1; i <= 30; i++) {
      accounts.add("app" + i, Resource.LEASES, i);
      meters.update(accounts.report());
    }

    String usage = "leasehold.identity.usage";
    assertThat(registry.get(usage).gauges()).hasSize(21 * 4);
    assertThat(List.of("app30", "(other)"))
        .map(id -> registry.get(usage).tags("identity", id, "resource", "leases").gauge().value())
        .containsExactly(30.0, 55.0);
    meters.close();
    meters.update(accounts.report());
    assertThat(registry.getMeters()).isEmpty();
  }
}
