package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.TTL;
import static io.leasehold.lock.RecipeFixture.failure;
import static io.leasehold.lock.RecipeFixture.granted;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseLost;
import io.leasehold.servers.Warnings;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class HeldLeaseTest {

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseScope held = granted(fixture.all(fixture.node("n1"), ZERO, "a", "b"));
  private final List<String> losses = new ArrayList<>();

  @Test
  void eachHandlerReceivesTheFirstLossOnly() {
    held.onLost(_ -> {
      throw new IllegalStateException("expected by the test");
    });
    held.onLost(lost -> losses.add("early " + lost.lease()));
    held.onLost(_ -> losses.add("unsubscribed")).close();

    fixture.revoke("b");
    fixture.revoke("a");
    held.onLost(lost -> losses.add("late " + lost.lease()));

    assertThat(losses).containsExactly("early b", "late b");
  }

  @Test
  void unsubscribedHandlerIsNotRetained() {
    Consumer<LeaseLost> handler = lost -> losses.add(lost.lease());
    WeakReference<?> reference = new WeakReference<>(handler);

    held.onLost(handler).close();
    handler = null;

    awaitCollected(reference);
    assertThat(held.checkAlive()).isTrue();
  }

  @Test
  void providerForgetsALostScopeThatIsNeverClosed() throws Exception {
    List<WeakReference<?>> reported = new ArrayList<>();
    LeaseScope.acquire(fixture.node("n1"), "c", TTL, ZERO)
        .onLost(lost -> reported.add(new WeakReference<>(lost)));

    fixture.revoke("c");

    awaitCollected(reported.getFirst());
  }

  private static void awaitCollected(WeakReference<?> reference) {
    await()
        .until(() -> {
          System.gc();
          return reference.refersTo(null);
        });
  }

  @Test
  void releaseIsNotALossAndHappensOnce() {
    held.onLost(lost -> losses.add(lost.lease()));

    assertThat(held.release()).isCompleted();
    assertThat(held.release()).isCompleted();
    held.close();

    assertThat(held.checkAlive()).isFalse();
    assertThat(held.remaining()).isZero();
    assertThat(losses).isEmpty();
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void oneLossEndsTheScopeAndCloseReleasesTheRest() {
    fixture.revoke("b");

    assertThat(held.checkAlive()).isFalse();
    assertThat(held.remaining()).isZero();
    assertThat(fixture.storedNames()).containsExactly("a");
    assertThatThrownBy(held::close)
        .isInstanceOfSatisfying(
            LockLostException.class,
            lost -> assertThat(lost.fencingToken()).isEqualTo(held.fencingToken("b")));
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void unconfirmedReleaseIsLoggedAndSucceeds() {
    fixture.cluster.disconnect("n1");

    try (Warnings log = Warnings.about("its release was not confirmed")) {
      CompletionStage<Void> released = held.release();
      assertThat(held.checkAlive()).isFalse();
      fixture.time.advance(TTL);

      assertThat(released).isCompleted();
      assertThat(log.messages()).hasSize(2);
    }
  }

  @Test
  void closeReturnsAfterAnUnconfirmedRelease() {
    fixture.cluster.disconnect("n1");
    Attempt close = Attempt.of(held::close);
    close.awaitBlocked();

    fixture.time.advance(TTL);

    close.await();
  }

  @Test
  void useReturnsTheResultOfWorkWhosePermitWasNotConfirmedAsReleased() {
    CompletionStage<String> receipt =
        LeaseScope.use(
            fixture.permit(fixture.node("n1"), 1, ZERO),
            _ -> {
              fixture.cluster.disconnect("n1");
              return CompletableFuture.completedFuture("paid");
            });

    fixture.time.advance(TTL);

    assertThat(receipt).isCompletedWithValue("paid");
  }

  @Test
  void lateReleaseDoesNotAffectALaterGrant() {
    fixture.cluster.disconnect("n1");
    CompletionStage<Void> released = held.release();
    fixture.time.advance(TTL.multipliedBy(2));
    LeaseScope next = granted(fixture.all(fixture.node("n2"), ZERO, "a", "b"));

    fixture.cluster.reconnect("n1");
    fixture.time.advance(TTL.multipliedBy(2));

    assertThat(released).isCompleted();
    assertThat(next.checkAlive()).isTrue();
    assertThat(fixture.storedNames()).containsExactly("a", "b");
  }

  @Test
  void lossIsStillThrownIfAnotherReleaseIsUnconfirmed() {
    fixture.revoke("b");
    fixture.cluster.disconnect("n1");

    CompletionStage<Void> released = held.release();
    fixture.time.advance(TTL);

    assertThat(failure(released)).isInstanceOf(LockLostException.class);
  }
}
