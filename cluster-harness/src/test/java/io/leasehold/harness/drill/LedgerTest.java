package io.leasehold.harness.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two separate stores stand in for a cluster that has split. */
final class LedgerTest {

  private final InMemoryCluster low = InMemoryCluster.inRealTime(100);
  private final InMemoryCluster high = InMemoryCluster.inRealTime(200);
  private final Ledger ledger = new Ledger();

  @AfterEach
  void close() {
    low.close();
    high.close();
  }

  private Lease acquire(InMemoryCluster store, String owner, long floor) {
    Lease lease = store.node(owner).lease(LeaseSettings.of("job", owner, Duration.ofHours(1)));
    assertThat(Retry.await(lease.acquire())).isTrue();
    ledger.granted(lease, floor);
    return lease;
  }

  @Test
  void successiveHoldersWithGrowingTokensPass() {
    Retry.await(acquire(low, "a", 0).release());
    Lease second = acquire(high, "b", ledger.greatestToken());

    ledger.check();
    assertThat(second.fencingToken()).hasValue(ledger.greatestToken());
  }

  @Test
  void overlappingHoldersFail() {
    acquire(low, "a", 0);
    acquire(high, "b", 0);

    assertThatThrownBy(ledger::check).hasMessageContaining("two holders");
  }

  @Test
  void fallingTokenFails() {
    Retry.await(acquire(high, "a", 0).release());
    acquire(low, "b", 0);

    assertThatThrownBy(ledger::check).hasMessageContaining("tokens did not grow");
  }

  @Test
  void tokenBelowThatOfAnotherLeaseFails() {
    acquire(low, "a", 200);

    assertThatThrownBy(ledger::check).hasMessageContaining("tokens did not grow");
  }
}
