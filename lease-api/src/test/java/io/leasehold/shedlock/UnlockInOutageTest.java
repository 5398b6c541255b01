package io.leasehold.shedlock;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.claims.FakeCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** On the client of etcd and Kubernetes, whose release waits for the store for a whole TTL. */
final class UnlockInOutageTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final LockConfiguration REPORT =
      new LockConfiguration(Instant.EPOCH, "report", Duration.ofHours(1), Duration.ZERO);

  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = (VirtualTime) cluster.time();

  /** A close waits for a pending unlock. */
  @AfterEach
  void close() {
    cluster.reconnect("n1");
    cluster.close();
  }

  @Test
  void unlockReturnsWithinThirtySecondsAndTheReleaseContinues() {
    Future<?> unlocked = unlockWhileDisconnected();

    time.advance(Duration.ofSeconds(30));

    assertThat(unlocked).succeedsWithin(TIMEOUT);
    assertThat(locksOf("n2").lock(REPORT)).isEmpty();
    cluster.reconnect("n1");
    assertThat(locksOf("n2").lock(REPORT)).isPresent();
  }

  @Test
  void unlockOutlastsAShortOutage() {
    Future<?> unlocked = unlockWhileDisconnected();

    time.advance(Duration.ofSeconds(20));
    cluster.reconnect("n1");

    assertThat(unlocked).succeedsWithin(TIMEOUT);
  }

  private Future<?> unlockWhileDisconnected() {
    SimpleLock lock = locksOf("n1").lock(REPORT).orElseThrow();
    cluster.disconnect("n1");
    FutureTask<Boolean> unlocked = new FutureTask<>(lock::unlock, true);
    Thread task = new Thread(unlocked);
    task.setDaemon(true);
    task.start();
    awaitUntil("the unlock waits for the store", () -> task.getState() == Thread.State.WAITING);
    return unlocked;
  }

  private LeaseLockProvider locksOf(String node) {
    LeaseSettings template = LeaseSettings.of("shedlock", node, Duration.ofHours(24));
    return new LeaseLockProvider(cluster.node(node), template, time, time, () -> {});
  }
}
