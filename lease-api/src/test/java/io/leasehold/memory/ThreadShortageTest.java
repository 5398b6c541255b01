package io.leasehold.memory;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.contract.Losses;
import io.leasehold.time.VirtualTime;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ThreadShortageTest {

  private final VirtualTime time = new VirtualTime();
  private boolean noThreads;

  @Test
  void lossHandlerRunsOnceAThreadCanStart() {
    InMemoryCluster cluster =
        InMemoryCluster.onVirtualTime(
            time,
            0,
            callback -> {
              if (noThreads) {
                throw new OutOfMemoryError("injected");
              }
              callback.run();
            });
    Lease lease = cluster.node("a").lease(LeaseSettings.of("printer", "a", ofSeconds(10)));
    Losses losses = Losses.of(lease);
    assertThat(lease.acquire()).isCompletedWithValue(true);
    long token = lease.fencingToken().orElseThrow();
    cluster.disconnect("a");
    noThreads = true;
    assertThat(CompletableFuture.runAsync(() -> time.advance(ofSeconds(30)), Runnable::run))
        .isCompleted();

    noThreads = false;
    time.advance(ofSeconds(1));

    losses.assertOnce(lease, token, LeaseLost.Reason.UNREACHABLE);
  }
}
