package io.leasehold.memory;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Behaviour of the in-memory backend beyond the contract: exact timing, determinism and faults. */
final class InMemoryClusterTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration VALIDITY = Duration.ofSeconds(8);
  private static final Duration NANO = Duration.ofNanos(1);
  private static final LeaseSettings PRINTER =
      LeaseSettings.of("printer", "a", TTL).withAcquireRetries(1);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);

  private Lease printer(String node) {
    return cluster.node(node).lease(PRINTER);
  }

  private static boolean acquired(Lease lease) {
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();
    assertThat(result).as("completed immediately").isDone();
    return result.join();
  }

  @Test
  void watchForgetsALeaseWhoseEndItHasReported() {
    List<LeaseEvent> seen = new ArrayList<>();
    Subscription unusedWatch = cluster.node("n2").inspector().watchAll(seen::add);
    Lease printer = printer("n1");
    assertThat(acquired(printer)).isTrue();
    assertThat(printer.release()).isCompleted();
    seen.clear();

    cluster.disconnect("n2");
    assertThat(acquired(cluster.node("n1").lease(PRINTER.withName("scanner")))).isTrue();
    cluster.reconnect("n2");

    assertThat(seen).extracting(LeaseEvent::name).containsExactly("scanner");
  }

  @Test
  void contendedAcquireReturnsFalseAfterItsRetryDelays() {
    LeaseSettings defaults = LeaseSettings.of("printer", "b", TTL);
    assertThat(acquired(printer("n1"))).isTrue();

    CompletableFuture<Boolean> result =
        cluster.node("n2").lease(defaults).acquire().toCompletableFuture();
    time.advance(defaults.acquireRetryDelay().multipliedBy(2).minus(NANO));
    assertThat(result).isNotDone();
    time.advance(NANO);

    assertThat(result).isCompletedWithValue(false);
    assertThat(acquired(printer("n3"))).as("with a single attempt").isFalse();
  }

  @Test
  void localDeadlineIsExactlyFourFifthsOfTheTtl() {
    Lease lease = printer("n1");
    assertThat(acquired(lease)).isTrue();
    cluster.disconnect("n1");

    time.advance(VALIDITY.minus(NANO));
    assertThat(lease.checkAlive()).isTrue();
    assertThat(lease.remaining()).isEqualTo(NANO);
    time.advance(NANO);

    assertThat(lease.checkAlive()).isFalse();
    assertThat(lease.remaining()).isZero();
  }

  @Test
  void storeExpiresALeaseExactlyAtItsTtl() {
    assertThat(acquired(printer("n1"))).isTrue();
    cluster.crash("n1");
    Lease other = printer("n2");

    time.advance(TTL.minus(NANO));
    assertThat(acquired(other)).isFalse();
    time.advance(NANO);

    assertThat(acquired(other)).isTrue();
  }

  @Test
  void leaseWithTheMinimumTtlIsRenewedAndExpiresAfterACrash() {
    LeaseSettings shortest = PRINTER.withTtl(Duration.ofMillis(100));
    Lease lease = cluster.node("n1").lease(shortest);
    assertThat(acquired(lease)).isTrue();

    time.advance(Duration.ofMinutes(1));
    assertThat(lease.checkAlive()).isTrue();
    cluster.crash("n1");
    time.advance(Duration.ofMillis(100));

    assertThat(acquired(cluster.node("n2").lease(shortest))).isTrue();
  }

  @Test
  void renewalCountsFromWhenItWasFirstSent() {
    Lease lease = printer("n1");
    assertThat(acquired(lease)).isTrue();
    cluster.disconnect("n1");
    time.advance(Duration.ofSeconds(5));

    // The renewal was first sent at a third of the ttl.
    cluster.pause("n1");
    cluster.reconnect("n1");
    cluster.resume("n1");
    cluster.disconnect("n1");
    time.advance(TTL.dividedBy(3).plus(VALIDITY).minusSeconds(5).minus(NANO));
    assertThat(lease.checkAlive()).isTrue();
    time.advance(NANO);

    assertThat(lease.checkAlive()).isFalse();
  }

  @Test
  void handOverCompletesSynchronouslyOnTheReleasingThread() {
    Lease holder = printer("n1");
    assertThat(acquired(holder)).isTrue();
    Lease waiter = printer("n2");
    List<String> thread = new ArrayList<>();
    CompletableFuture<Void> handedOver =
        waiter
            .acquire(TTL)
            .thenAccept(held -> thread.add(Thread.currentThread().getName() + held))
            .toCompletableFuture();
    assertThat(handedOver).isNotDone();

    CompletableFuture<Void> released = holder.release().toCompletableFuture();

    assertThat(released).isDone();
    assertThat(thread).containsExactly(Thread.currentThread().getName() + true);
  }

  @Test
  void tokensAreDeterministicOnVirtualTime() {
    assertThat(acquired(printer("n1"))).isTrue();
    assertThat(printer("n1").fencingToken()).hasValue(1);
    InMemoryCluster later = InMemoryCluster.onVirtualTime(new VirtualTime(), 1L << 50);
    Lease lease = later.node("n1").lease(PRINTER);
    assertThat(acquired(lease)).isTrue();

    assertThat(lease.fencingToken()).hasValue((1L << 50) + 1);
    assertThatThrownBy(() -> InMemoryCluster.onVirtualTime(time, -1))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void grantIsReleasedWhenAllCallersCancel() {
    Queue<Runnable> callbacks = new ArrayDeque<>();
    InMemoryCluster slow = InMemoryCluster.onVirtualTime(time, 0, callbacks::add);
    Lease lease = slow.node("n1").lease(PRINTER);

    lease.acquire().toCompletableFuture().cancel(true);
    lease.acquire().toCompletableFuture().cancel(true);
    assertThat(lease.checkAlive()).as("alive before the callbacks run").isTrue();
    callbacks.forEach(Runnable::run);

    assertThat(lease.checkAlive()).isFalse();
  }

  @Test
  void grantIsKeptWhenOnlyOneOfTwoCallersCancels() {
    Queue<Runnable> callbacks = new ArrayDeque<>();
    InMemoryCluster slow = InMemoryCluster.onVirtualTime(time, 0, callbacks::add);
    Lease lease = slow.node("n1").lease(PRINTER);

    lease.acquire().toCompletableFuture().cancel(true);
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();
    callbacks.forEach(Runnable::run);

    assertThat(result).isCompletedWithValue(true);
    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void stageThatTimesOutLeavesTheQueueLikeACancelledOne() {
    assertThat(acquired(printer("n1"))).isTrue();
    Lease waiter = printer("n2");
    CompletableFuture<Boolean> result = waiter.acquire(TTL).toCompletableFuture();

    result.completeExceptionally(new IllegalStateException("simulated caller timeout"));
    printer("n1").release();

    assertThat(acquired(printer("n3"))).isTrue();
    assertThat(waiter.checkAlive()).isFalse();
  }

  @Test
  void fullQueueRejectsAWaiter() {
    assertThat(acquired(printer("n1"))).isTrue();
    for (int i = 0; i < 1_000; i++) {
      CompletableFuture<Boolean> result = waiting("w" + i);
      assertThat(result).isNotDone();
    }

    CompletableFuture<Boolean> tooMany = waiting("one too many");

    assertThat(tooMany.exceptionNow()).isInstanceOf(LeaseUnavailableException.class);
  }

  private CompletableFuture<Boolean> waiting(String owner) {
    return cluster.node("n2").lease(PRINTER.withOwner(owner)).acquire(TTL).toCompletableFuture();
  }

  @Test
  void nonWaitingAcquireReturnsFalseWhileTheSameHoldIsQueued() {
    assertThat(acquired(printer("n1"))).isTrue();
    Lease lease = printer("n2");
    CompletableFuture<Boolean> queued = lease.acquire(TTL).toCompletableFuture();

    boolean grantedWithoutWaiting = acquired(lease);
    printer("n1").release();

    assertThat(grantedWithoutWaiting).isFalse();
    assertThat(queued.join()).isTrue();
  }

  @Test
  void callsDuringAPartitionTakeEffectInOrderAfterReconnecting() {
    Lease lease = printer("n1");
    cluster.disconnect("n1");
    CompletableFuture<Boolean> first = lease.acquire().toCompletableFuture();
    CompletableFuture<Void> released = lease.release().toCompletableFuture();
    CompletableFuture<Boolean> second = lease.acquire().toCompletableFuture();
    CompletableFuture<Void> releasedAgain = lease.release().toCompletableFuture();
    CompletableFuture<Boolean> third = lease.acquire().toCompletableFuture();

    time.advance(Duration.ofSeconds(1));
    cluster.reconnect("n1");

    assertThat(first.join()).isTrue();
    assertThat(released).isDone();
    assertThat(second.join()).isTrue();
    assertThat(releasedAgain).isDone();
    assertThat(third.join()).isTrue();
    assertThat(lease.checkAlive()).isTrue();
    assertThat(lease.fencingToken()).hasValue(3);
  }

  @Test
  void partitionedAcquireFailsAsIndeterminateAtTheLocalDeadline() {
    Lease lease = printer("n1");
    cluster.disconnect("n1");
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();

    time.advance(VALIDITY.minus(NANO));
    assertThat(result).isNotDone();
    time.advance(NANO);

    assertThat(result.exceptionNow()).isInstanceOf(LeaseIndeterminateException.class);
  }

  @Test
  void pausedNodeReportsItsLossAfterResuming() {
    Lease lease = printer("n1");
    assertThat(acquired(lease)).isTrue();
    List<LeaseLost> losses = new ArrayList<>();
    Subscription unusedRecorder = lease.onLost(losses::add);

    cluster.pause("n1");
    time.advance(TTL.multipliedBy(2));
    assertThat(losses).isEmpty();
    cluster.resume("n1");
    cluster.resume("n1");

    assertThat(losses)
        .singleElement()
        .extracting(LeaseLost::reason)
        .isEqualTo(LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void crashedNodeRunsNoCallbacks() {
    Lease lease = printer("n1");
    assertThat(acquired(lease)).isTrue();
    List<LeaseLost> losses = new ArrayList<>();
    Subscription unusedRecorder = lease.onLost(losses::add);
    CompletableFuture<Boolean> waiting =
        cluster.node("n1").lease(PRINTER.withOwner("b")).acquire(TTL).toCompletableFuture();

    cluster.crash("n1");
    time.advance(TTL.multipliedBy(3));

    assertThat(lease.checkAlive()).isFalse();
    assertThat(losses).isEmpty();
    assertThat(waiting).isNotDone();
    assertThat(lease.acquire().toCompletableFuture().exceptionNow())
        .isInstanceOf(LeaseUnavailableException.class);
    assertThat(cluster.node("n1").lease(PRINTER).checkAlive()).as("a new process").isFalse();
  }

  @Test
  void faultOnAnUnknownNodeIsRejected() {
    assertThatThrownBy(() -> cluster.disconnect("n9"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("n9");
  }

  @Test
  void localChecksTakeNoLock() {
    InMemoryLeases node = cluster.node("n1");
    Lease lease = node.lease(PRINTER);
    assertThat(acquired(lease)).isTrue();

    boolean alive =
        node.client()
            .store()
            .call(() ->
                CompletableFuture.supplyAsync(
                        () -> lease.checkAlive() && lease.fencingToken().isPresent())
                    .orTimeout(10, TimeUnit.SECONDS)
                    .join());

    assertThat(alive).isTrue();
  }

  @Test
  void closingTheClusterClosesItsNodes() {
    Lease lease = printer("n1");
    assertThat(acquired(lease)).isTrue();

    cluster.close();
    cluster.close();

    assertThat(lease.checkAlive()).isFalse();
    assertThat(lease.acquire().toCompletableFuture().exceptionNow())
        .isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void realTimeProviderGrantsLeasesUntilClosed() {
    InMemoryLeases leases = InMemoryLeases.create();
    Lease lease = leases.lease(PRINTER);
    CompletableFuture<String> thread =
        lease.acquire().thenApply(_ -> Thread.currentThread().getName()).toCompletableFuture();
    assertThat(thread.orTimeout(10, TimeUnit.SECONDS)).succeedsWithin(Duration.ofSeconds(10));
    assertThat(lease.fencingToken().orElseThrow()).isGreaterThan(1L << 50);

    leases.close();
    leases.close();

    assertThat(lease.checkAlive()).isFalse();
    CompletableFuture<Boolean> late = lease.acquire().toCompletableFuture();
    assertThat(awaitFailure(late, Duration.ofSeconds(10)))
        .isInstanceOf(LeaseUnavailableException.class);
  }
}
