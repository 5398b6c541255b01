package io.leasehold.memory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.contract.ContractCluster;
import io.leasehold.contract.LeaseContract;
import io.leasehold.contract.Scene;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.testing.ForwardingProvider;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs the kit on a backend without capabilities: unsupported rules must abort, not fail. */
final class LeasesWithoutInspectorTest extends LeaseContract {

  @Override
  protected ContractCluster newCluster() {
    return new MinimalCluster(MemoryContractCluster.onVirtualTime());
  }

  @Test
  void recipesThatNeedAnInspectorAreRejected() {
    LeaseProvider leases = scene().cluster().node(Scene.N1);
    LeaseSettings settings = scene().settings("a");

    assertThatThrownBy(() -> LeaseSemaphore.of(leases, settings, 1))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageStartingWith("LeaseSemaphore needs an inspector");
    assertThatThrownBy(() -> ReadWriteLease.of(leases, settings))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageStartingWith("ReadWriteLease needs an inspector");
  }

  private record MinimalCluster(MemoryContractCluster cluster) implements ContractCluster {

    @Override
    public Set<Capability> capabilities() {
      return EnumSet.noneOf(Capability.class);
    }

    @Override
    public LeaseProvider node(String name) {
      return new ForwardingProvider(cluster.node(name)) {
        @Override
        public LeaseInspector inspector() {
          throw new UnsupportedOperationException("this provider has no inspector");
        }
      };
    }

    @Override
    public void advance(Duration duration) {
      cluster.advance(duration);
    }

    @Override
    public Ticker time() {
      return cluster.time();
    }

    @Override
    public Duration ttl() {
      return cluster.ttl();
    }

    @Override
    public void close() {
      cluster.close();
    }
  }
}
