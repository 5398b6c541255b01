package io.leasehold.vertx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.servers.Warnings;
import io.leasehold.time.VirtualTime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Vert.x locks backed by leases, in virtual time. */
final class LeaseLocksTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final LeaseSettings TEMPLATE =
      LeaseSettings.of("vertx", "app", TTL).withAcquireRetries(1);

  private static final Vertx VERTX = Vertx.vertx();

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseLocks locks = new LeaseLocks(VERTX, cluster.node("n1"), TEMPLATE);
  private final LeaseLocks other = new LeaseLocks(VERTX, cluster.node("n2"), TEMPLATE);

  @AfterAll
  static void closeVertx() throws Exception {
    var _ = VERTX.close().await(10, TimeUnit.SECONDS);
  }

  private static LeasedLock await(Future<LeasedLock> lock) throws Exception {
    return lock.await(10, TimeUnit.SECONDS);
  }

  /** A resource with asynchronous writes. */
  private interface Report {
    Future<Long> write(long fencingToken);
  }

  /** Follows the example in the package documentation. */
  @Test
  void lockGuardsAnAsynchronousWrite() throws Exception {
    Report report = Future::succeededFuture;

    Future<Long> written =
        locks
            .getLockWithTimeout("report", 5_000)
            .compose(lock -> report.write(lock.fencingToken()).onComplete(_ -> lock.release()));

    assertThat(written.await(10, TimeUnit.SECONDS)).isEqualTo(1);
    assertThat(await(other.getLockWithTimeout("report", 0)).fencingToken()).isEqualTo(2);
  }

  @Test
  void unconfirmedReleaseIsLogged() throws Exception {
    Lock held = await(locks.getLock("report"));
    cluster.disconnect("n1");

    try (Warnings log = Warnings.about("its release was not confirmed")) {
      held.release();
      time.advance(TTL);

      assertThat(log.messages()).hasSize(1);
    }
  }

  @Test
  void closingVertxCancelsAWaitingRequest() throws Exception {
    Lock held = await(other.getLock("report"));
    Vertx closing = Vertx.vertx();
    Future<LeasedLock> waiting =
        new LeaseLocks(closing, cluster.node("n1"), TEMPLATE).getLock("report");

    closing.close().await(30, TimeUnit.SECONDS);
    held.release();

    assertThat(isLocked()).isFalse();
    assertThat(waiting.cause()).isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void requestOnAClosedVertxLeavesNothingLocked() throws Exception {
    Vertx closed = Vertx.vertx();
    closed.close().await(30, TimeUnit.SECONDS);

    Future<LeasedLock> late =
        new LeaseLocks(closed, cluster.node("n1"), TEMPLATE).getLock("report");

    assertThat(isLocked()).isFalse();
    assertThat(late.cause()).isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void undeployingAVerticleCancelsItsWaitingRequest() throws Exception {
    Lock held = await(other.getLock("report"));
    String id =
        VERTX
            .deployVerticle(_ -> Future.succeededFuture(locks.getLock("report")))
            .await(30, TimeUnit.SECONDS);

    VERTX.undeploy(id).await(30, TimeUnit.SECONDS);
    held.release();

    assertThat(isLocked()).isFalse();
  }

  @Test
  void deliveredLockSurvivesClosingVertxAndTheProviderUntilItExpires() throws Exception {
    Vertx closing = Vertx.vertx();
    LeasedLock lock =
        await(new LeaseLocks(closing, cluster.node("n1"), TEMPLATE).getLock("report"));

    closing.close().await(30, TimeUnit.SECONDS);
    assertThat(lock.checkAlive()).isTrue();
    cluster.node("n1").close();

    assertThat(isLocked()).isTrue();
    time.advance(TTL);
    assertThat(isLocked()).isFalse();
  }

  private boolean isLocked() {
    return cluster.node("n2").inspector().find("report").toCompletableFuture().join().isPresent();
  }

  @Test
  void lockExcludesOtherProcessesUntilItIsReleased() throws Exception {
    Lock lock = await(locks.getLock("report"));
    Future<LeasedLock> waiting = other.getLock("report");
    assertThat(waiting.isComplete()).isFalse();

    lock.release();

    assertThat(await(waiting).checkAlive()).isTrue();
  }

  @Test
  void callsOfOneProcessExcludeEachOtherInFifoOrder() throws Exception {
    LeaseLocks twin = new LeaseLocks(VERTX, cluster.node("n1"), TEMPLATE);
    LeasedLock first = await(locks.getLock("report"));
    Future<LeasedLock> second = locks.getLock("report");
    Future<LeasedLock> third = twin.getLock("report");

    first.release();
    LeasedLock secondLock = await(second);
    assertThat(third.isComplete()).isFalse();
    secondLock.release();

    assertThat(await(third).fencingToken()).isGreaterThan(secondLock.fencingToken());
  }

  @Test
  void timedOutWaitFailsAndLeavesTheQueue() throws Exception {
    LeasedLock lock = await(locks.getLock("report"));
    Future<LeasedLock> immediate = other.getLockWithTimeout("report", 0);
    Future<LeasedLock> waiting = other.getLockWithTimeout("report", 5_000);

    assertThatThrownBy(() -> await(immediate)).hasMessageContaining("Timed out");
    time.advance(Duration.ofSeconds(5));

    assertThatThrownBy(() -> await(waiting)).hasMessageContaining("report");
    lock.release();
    assertThat(await(locks.getLockWithTimeout("report", 0)).checkAlive()).isTrue();
  }

  @Test
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  void futureCompletesOnTheContextOfTheCaller() throws Exception {
    Context context = VERTX.getOrCreateContext();
    LeasedLock held = await(locks.getLock("report"));
    CountDownLatch requested = new CountDownLatch(1);
    Future<Boolean> onCallersContext =
        Future.future(promise ->
            context.runOnContext(_ -> {
              other
                  .getLock("report")
                  .map(_ -> Vertx.currentContext() == context)
                  .onComplete(promise);
              requested.countDown();
            }));
    assertThat(requested.await(10, TimeUnit.SECONDS)).isTrue();

    held.release();

    assertThat(onCallersContext.await(10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void lossIsReportedToTheHandler() throws Exception {
    LeasedLock lock = await(locks.getLock("report"));
    List<LeaseLost> losses = new ArrayList<>();
    Subscription unusedRecorder = lock.onLost(losses::add);
    cluster.disconnect("n1");

    time.advance(TTL);

    assertThat(lock.checkAlive()).isFalse();
    assertThat(losses).extracting(LeaseLost::fencingToken).containsExactly(lock.fencingToken());
    lock.release();
  }

  @Test
  void closingAPartitionedProviderFailsAPendingRequest() {
    InMemoryLeases node = cluster.node("n1");
    cluster.disconnect("n1");
    Future<LeasedLock> pending = locks.getLock("report");

    node.close();

    assertThatThrownBy(() -> await(pending)).isInstanceOf(LeaseUnavailableException.class);
  }
}
