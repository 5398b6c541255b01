package io.leasehold.pekko;

import static io.leasehold.pekko.PekkoNodes.A;
import static io.leasehold.pekko.PekkoNodes.B;
import static io.leasehold.pekko.PekkoNodes.TTL;
import static io.leasehold.pekko.PekkoNodes.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Delivery of loss callbacks. As in {@link PekkoLeaseTest}, the cases come from Pekko's own tests.
 */
final class PekkoLossTest {

  @AutoClose private final PekkoNodes nodes = new PekkoNodes();
  private final InMemoryCluster cluster = nodes.cluster();
  private final VirtualTime time = nodes.time();

  private void revoke(String name) {
    long token = nodes.stored(name).orElseThrow().fencingToken();
    assertThat(cluster.node("observer").inspector().revoke(name, token, "it is printing nonsense"))
        .isCompletedWithValue(true);
  }

  @Test
  void partitionedOwnerIsNotifiedOnceAndCanAcquireAgain() {
    Lease lease = nodes.start("n1").lease("printer", A);
    Losses losses = new Losses();
    assertThat(losses.acquire(lease)).isCompletedWithValue(true);

    cluster.disconnect("n1");
    time.advance(TTL.multipliedBy(2));

    assertThat(lease.checkLease()).isFalse();
    assertThat(losses)
        .singleElement()
        .isInstanceOf(LeaseException.class)
        .asString()
        .contains("UNREACHABLE", "printer", A);
    cluster.reconnect("n1");
    time.advance(TTL);
    assertThat(losses.acquire(lease)).isCompletedWithValue(true);
    assertThat(losses).hasSize(1);
  }

  @Test
  void revocationIsReportedImmediately() {
    Lease lease = nodes.start("n1").lease("printer", A);
    Losses losses = new Losses();
    assertThat(losses.acquire(lease)).isCompletedWithValue(true);

    revoke("printer");

    assertThat(lease.checkLease()).isFalse();
    assertThat(losses).singleElement().asString().contains("REVOKED", "it is printing nonsense");
  }

  @Test
  void callbackIsNotCalledAfterARelease() {
    Lease lease = nodes.start("n1").lease("printer", A);
    Losses losses = new Losses();
    assertThat(losses.acquire(lease)).isCompletedWithValue(true);
    assertThat(lease.release()).isCompletedWithValue(true);
    assertThat(lease.acquire()).isCompletedWithValue(true);

    revoke("printer");

    assertThat(lease.checkLease()).isFalse();
    assertThat(losses).isEmpty();
  }

  @Test
  void callbackOfARejectedAcquireIsNotCalled() {
    PekkoNode node = nodes.start("n1");
    assertThat(node.lease("printer", A).acquire()).isCompletedWithValue(true);
    Losses losses = new Losses();
    CompletableFuture<Boolean> result = losses.acquire(node.lease("printer", B));
    time.advance(WAIT);
    assertThat(result).isCompletedWithValue(false);

    revoke("printer");

    assertThat(losses).isEmpty();
  }

  @Test
  void callbackOfALaterAcquireReplacesTheEarlierOne() {
    Lease lease = nodes.start("n1").lease("printer", A);
    Losses former = new Losses();
    Losses later = new Losses();
    assertThat(former.acquire(lease)).isCompletedWithValue(true);
    assertThat(later.acquire(lease)).isCompletedWithValue(true);
    assertThat(lease.acquire()).as("without a callback, which changes nothing").isCompleted();

    revoke("printer");

    assertThat(former).isEmpty();
    assertThat(later).hasSize(1);
  }

  @Test
  void callbackBelongsToTheHoldOfItsAcquire() {
    Lease lease = nodes.start("n1").lease("printer", A);
    Losses first = new Losses();
    Losses second = new Losses();
    assertThat(first.acquire(lease)).isCompletedWithValue(true);
    revoke("printer");
    assertThat(second.acquire(lease)).isCompletedWithValue(true);
    revoke("printer");

    assertThat(first).hasSize(1);
    assertThat(second).hasSize(1);
  }

  @Test
  void callbackRunsAfterItsAcquireCompletes() {
    Lease former = nodes.start("n1").lease("printer", A);
    assertThat(former.acquire()).isCompletedWithValue(true);
    Lease lease = nodes.start("n2").lease("printer", B);
    List<String> order = new ArrayList<>();
    CompletionStage<Void> unusedResult =
        lease
            .acquire(_ -> order.add("lost"))
            .thenAccept(held -> {
              order.add("acquired: " + held);
              revoke("printer");
              order.add("revoked meanwhile: " + !lease.checkLease());
            });

    assertThat(former.release()).isCompletedWithValue(true);

    assertThat(order).containsExactly("acquired: true", "revoked meanwhile: true", "lost");
  }

  @Test
  void callbackRunsWhileADependentActionOfItsAcquireBlocks() {
    Lease former = nodes.start("n1").lease("printer", A);
    assertThat(former.acquire()).isCompletedWithValue(true);
    Lease lease = nodes.start("n2").lease("printer", B);
    List<String> order = new ArrayList<>();
    CompletionStage<Void> unusedResult =
        lease
            .acquire(_ -> order.add("lost"))
            .thenRun(() -> {
              CompletableFuture.runAsync(
                      () -> revoke("printer"), task -> Threads.daemon("loss", task).start())
                  .join();
              order.add("unblocked");
            });

    assertThat(former.release()).isCompletedWithValue(true);

    assertThat(order).containsExactly("lost", "unblocked");
  }

  @Test
  void acquireReturnsFalseIfItsGrantIsReleasedBeforeDelivery() {
    Lease former = nodes.start("n1").lease("printer", A);
    assertThat(former.acquire()).isCompletedWithValue(true);
    Lease lease = nodes.start("n2").lease("printer", B);
    io.leasehold.Lease sameHold =
        cluster.node("n2").lease(io.leasehold.LeaseSettings.of("printer", B, TTL));
    CompletionStage<Void> unusedFirst = sameHold.acquire(WAIT).thenRun(sameHold::release);
    Losses losses = new Losses();
    CompletableFuture<Boolean> withCallback = losses.acquire(lease);
    CompletionStage<Boolean> without = lease.acquire();

    assertThat(former.release()).isCompletedWithValue(true);

    assertThat(withCallback).isCompletedWithValue(false);
    assertThat(without).isCompletedWithValue(false);
    assertThat(losses).isEmpty();
  }

  @Test
  void throwingCallbackDoesNotAffectTheNextAcquire() {
    Lease lease = nodes.start("n1").lease("printer", A);
    assertThat(
            lease.acquire(_ -> {
              throw new IllegalStateException("the printer is on fire");
            }))
        .isCompletedWithValue(true);

    revoke("printer");

    assertThat(lease.acquire()).isCompletedWithValue(true);
  }
}
