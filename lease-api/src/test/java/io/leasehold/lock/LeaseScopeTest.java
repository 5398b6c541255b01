package io.leasehold.lock;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryCluster;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LeaseScopeTest {

  private static final Duration TTL = Duration.ofMinutes(1);

  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.inRealTime();
  private final LeaseProvider leases = cluster.node("n1");

  private LeaseScope acquire(Duration maxWait) throws Exception {
    return LeaseScope.acquire(leases, "printer", TTL, maxWait);
  }

  @Test
  void releasesOnceAndKeepsItsToken() throws Exception {
    LeaseScope first = acquire(ZERO);
    first.close();

    try (LeaseScope second = acquire(ChronoUnit.FOREVER.getDuration())) {
      first.close();

      assertThat(first.checkAlive()).isFalse();
      assertThat(second.checkAlive()).isTrue();
      assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
    }
  }

  @Test
  void excludesOtherScopesOfTheSameProcess() throws Exception {
    try (LeaseScope held = acquire(ZERO)) {
      assertThatThrownBy(() -> acquire(ZERO)).isInstanceOf(TimeoutException.class);
      assertThatThrownBy(() -> acquire(Duration.ofMillis(20)))
          .isInstanceOf(TimeoutException.class)
          .hasMessageContaining("printer");
      assertThat(held.checkAlive()).isTrue();
    }
  }

  @Test
  void timeoutSaysWhetherThisProcessHoldsTheLease() throws Exception {
    try (LeaseScope outer = acquire(ZERO)) {
      assertThatThrownBy(() -> acquire(Duration.ofMillis(20)))
          .hasMessageContaining("this process holds lease \"printer\"");
      assertThat(outer.checkAlive()).isTrue();
    }
    try (LeaseScope remote = LeaseScope.acquire(cluster.node("n2"), "printer", TTL, ZERO)) {
      assertThatThrownBy(() -> acquire(ZERO))
          .isInstanceOf(TimeoutException.class)
          .hasMessageNotContaining("this process");
      assertThat(remote.checkAlive()).isTrue();
    }
  }

  @Test
  void tryAcquireSkipsTheBlockOnlyWhileTheLeaseIsHeld() {
    List<Boolean> aliveInBlock = new ArrayList<>();
    Consumer<LeaseScope> block = scope -> aliveInBlock.add(scope.checkAlive());

    try (LeaseScope held = LeaseScope.tryAcquire(leases, "printer", TTL).orElseThrow()) {
      assertThat(LeaseScope.tryAcquire(leases, "printer", TTL)).isEmpty();
      assertThat(LeaseScope.tryAcquire(cluster.node("n2"), "printer", TTL, block)).isFalse();
      assertThat(held.checkAlive()).isTrue();
    }
    assertThat(LeaseScope.tryAcquire(leases, "printer", TTL, block)).isTrue();
    assertThat(LeaseScope.tryAcquire(leases, "printer", TTL, block)).isTrue();

    assertThat(aliveInBlock).containsExactly(true, true);
  }

  @Test
  void tryAcquireReleasesWhenTheBlockThrows() {
    RuntimeException failure = new IllegalStateException("no paper");
    Consumer<LeaseScope> block =
        _ -> {
          throw failure;
        };

    assertThatThrownBy(() -> LeaseScope.tryAcquire(leases, "printer", TTL, block))
        .isSameAs(failure);
    assertThat(leases.inspector().find("printer").toCompletableFuture().join()).isEmpty();
  }

  @Test
  void tryAcquireReportsALossDuringTheBlock() {
    Consumer<LeaseScope> block =
        scope -> {
          var _ = leases.inspector().revoke("printer", scope.fencingToken(), "test");
          await().until(() -> !scope.checkAlive());
        };

    assertThatThrownBy(() -> LeaseScope.tryAcquire(leases, "printer", TTL, block))
        .isInstanceOf(LockLostException.class);
  }

  @Test
  void reportsALossOnClose() throws Exception {
    LeaseScope held = acquire(ZERO);

    leases.inspector().revoke("printer", held.fencingToken(), "test").toCompletableFuture().join();
    await().until(() -> !held.checkAlive());

    assertThatThrownBy(held::close).isInstanceOf(LockLostException.class);
  }

  @Test
  void rejectsANegativeWait() {
    assertThatThrownBy(() -> acquire(Duration.ofSeconds(-1))).hasMessageContaining("maxWait");
  }
}
