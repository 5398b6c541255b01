package io.leasehold.internal.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.lock.LeaseScope;
import io.leasehold.memory.InMemoryLeases;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RandomIdsTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @AfterEach
  void dropTheFixedSeed() {
    RandomIds.reseed();
  }

  @Test
  void onlyTheSeedIsDrawnFromTheSystem() {
    Random system = new Random(1);
    Random untouched = new Random(1);
    RandomIds.reseed(untouched);

    assertThat(RandomIds.reseed(system).longs(1_000).distinct().count()).isEqualTo(1_000);
    assertThat(system.nextLong()).isEqualTo(untouched.nextLong());
  }

  @Test
  void recipesIdsDependOnlyOnTheSeed() {
    try (LeaseProvider leases = InMemoryLeases.create()) {
      RandomIds.reseed(new Random(1));
      String first = ownerOfAScope(leases);
      RandomIds.reseed(new Random(1));
      String sameSeed = ownerOfAScope(leases);
      RandomIds.reseed(new Random(2));

      assertThat(first).isEqualTo(sameSeed).isNotEqualTo(ownerOfAScope(leases));
    }
  }

  @Test
  void processesRestoredFromOneImageDrawDifferentIdsOnceTheyStartAProvider() {
    assertThat(ownerAfterRestore()).isNotEqualTo(ownerAfterRestore());
  }

  private static String ownerAfterRestore() {
    RandomIds.reseed(new Random(1));
    try (LeaseProvider leases = InMemoryLeases.create()) {
      return ownerOfAScope(leases);
    }
  }

  private static String ownerOfAScope(LeaseProvider leases) {
    LeaseScope scope =
        LeaseScope.acquireAllAsync(leases, List.of("printer"), MINUTE, MINUTE)
            .toCompletableFuture()
            .join();
    try (scope) {
      return leases.inspector().find("printer").toCompletableFuture().join().orElseThrow().owner();
    }
  }
}
