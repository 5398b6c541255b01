package io.leasehold.lock;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.singleton.Singleton;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class StoppingScopeTest {

  private final LeaseProvider leases = InMemoryLeases.create();

  @Test
  void closeIsReportedToAllButATickInItsGrace() {
    CompletableFuture<LeaseScope> ofTick = new CompletableFuture<>();
    CompletableFuture<Boolean> seenOutside = new CompletableFuture<>();
    CompletableFuture<Boolean> seenByTick = new CompletableFuture<>();
    Singleton.builder(leases, LeaseSettings.of("bill", "a", ofMinutes(1)))
        .every(ofSeconds(1))
        .start(_ -> {
          try (LeaseScope scope =
              LeaseScope.acquire(leases, "invoices", ofMinutes(1), ofMinutes(1))) {
            ofTick.complete(scope);
            seenOutside.join();
            seenByTick.complete(scope.isStopping());
          }
        });
    LeaseScope scope = ofTick.join();
    assertThat(scope.isStopping()).isFalse();
    var _ =
        leases.beforeClose(
            () -> CompletableFuture.completedStage(seenOutside.complete(scope.isStopping())));

    leases.close();

    assertThat(seenOutside).isCompletedWithValue(true);
    assertThat(seenByTick).isCompletedWithValue(false);
  }
}
