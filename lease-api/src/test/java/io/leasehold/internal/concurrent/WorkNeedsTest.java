package io.leasehold.internal.concurrent;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.time.VirtualTime;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A member's report of its work to the other members. */
final class WorkNeedsTest {

  private final CompletableFuture<Void> tick = new CompletableFuture<>();

  private static Singleton.Builder singleton(LeaseProvider leases) {
    return Singleton.builder(leases, LeaseSettings.of("billing", "a", ofMinutes(1)))
        .shutdownGrace(ofMinutes(7));
  }

  @Test
  void jobWouldNeedItsGraceOnlyDuringATick() {
    try (LeaseProvider leases = InMemoryLeases.create()) {
      var work = new ProviderAtExit(RunningWork.of(leases).orElseThrow(), () -> false);

      singleton(leases).every(ofHours(1)).clock(() -> Instant.EPOCH).startAsync(_ -> tick);
      await().atMost(ofMinutes(1)).until(() -> work.wouldNeed().equals(ofMinutes(7)));

      tick.complete(null);
      await().atMost(ofMinutes(1)).until(() -> work.wouldNeed().isZero());
    }
  }

  @Test
  void openHoldCountsOnlyIfTheExitWaitsForIt() {
    var work = new ProviderAtExit(new RunningWork(), () -> true);
    assertThat(work.wouldNeed()).isZero();

    try (Subscription _ = work.close(() -> {})) {
      assertThat(work.wouldNeed()).isEqualTo(RunningWork.DEFAULT_GRACE);
    }
  }

  @Test
  void taskOnVirtualTimeNeedsNoRealTime() {
    VirtualTime time = new VirtualTime();
    LeaseProvider leases = InMemoryCluster.onVirtualTime(time).node("a");
    RunningWork work = RunningWork.of(leases).orElseThrow();
    singleton(leases).timer(time).startAsync(_ -> tick);
    time.runDue();
    assertThat(work.recipes()).singleElement().matches(RunningRecipe::runsTask);

    var _ = work.markStopping();

    assertThat(new ProviderAtExit(work, () -> false).stillNeeds()).isZero();
  }
}
