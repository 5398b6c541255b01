package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.TTL;
import static io.leasehold.lock.RecipeFixture.granted;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs the guide's examples for the semaphore, the read-write lease and several names. */
final class GuideExamplesTest {

  @AutoClose
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(new VirtualTime());

  private final LeaseProvider leases = cluster.node("n1");

  /** Tokens count the grants, so the next token shows how many the example received. */
  private void assertAcquiredAndReleased(long grants) throws Exception {
    assertThat(granted(leases.inspector().list())).isEmpty();
    try (LeaseScope next = LeaseScope.acquire(leases, "next", TTL, ZERO)) {
      assertThat(next.fencingToken()).isEqualTo(grants + 1);
    }
  }

  @Test
  void semaphore() throws Exception {
    // guide begin
    LeaseSettings settings = LeaseSettings.of("exports", "pod-7", Duration.ofSeconds(10));
    LeaseSemaphore exports = LeaseSemaphore.of(leases, settings, 4);
    try (Permit permit = exports.acquire(Duration.ofMinutes(1))) {
      System.out.println("slot " + permit.slot() + ", token " + permit.fencingToken());
    }
    // guide end
    assertAcquiredAndReleased(1);
  }

  @Test
  void readWriteLease() throws Exception {
    // guide begin
    LeaseSettings settings = LeaseSettings.of("catalog", "pod-7", Duration.ofSeconds(10));
    ReadWriteLease catalog = ReadWriteLease.of(leases, settings);
    try (LeaseScope write = catalog.acquireWrite(Duration.ofMinutes(1))) {
      System.out.println("writing with token " + write.fencingToken());
    }
    try (LeaseScope read = catalog.acquireRead(Duration.ofMinutes(1))) {
      System.out.println("no writer: " + read.checkAlive());
    }
    // guide end
    assertAcquiredAndReleased(2);
  }

  @Test
  void severalNames() throws Exception {
    // guide begin
    List<String> accounts = List.of("accounts/42", "accounts/7");
    Duration ttl = Duration.ofSeconds(10);
    try (LeaseScope both = LeaseScope.acquireAll(leases, accounts, ttl, Duration.ofMinutes(1))) {
      System.out.println("debiting with token " + both.fencingToken("accounts/42"));
    }
    // guide end
    assertAcquiredAndReleased(2);
  }
}
