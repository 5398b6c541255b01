package io.leasehold.pekko;

import static io.leasehold.testing.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.testing.ForwardingLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.Test;

/** Routing of loss events to callbacks, including events that arrive late. */
final class LossCallbacksTest {

  private static final CompletionStage<?> DELIVERED = CompletableFuture.completedStage(null);

  private final HeldLease lease = new HeldLease();
  private final LossCallbacks callbacks = new LossCallbacks(lease, NoLogging.getInstance());
  private final List<Throwable> first = new ArrayList<>();
  private final List<Throwable> second = new ArrayList<>();

  private static Consumer<Optional<Throwable>> into(List<Throwable> reasons) {
    return reason -> reasons.add(reason.orElseThrow());
  }

  @Test
  void callbackIsCalledOnceForTheLossOfItsHold() {
    callbacks.open();
    lease.token = OptionalLong.of(7);
    assertThat(callbacks.put(into(first), DELIVERED, DELIVERED)).isTrue();

    lease.reportLossOf(6);
    assertThat(first).isEmpty();
    lease.reportLossOf(7);
    lease.reportLossOf(7);

    assertThat(first)
        .singleElement()
        .asString()
        .contains("EXPIRED: lease 'printer' of 'a', fencing token 7: TTL elapsed");
  }

  @Test
  void callbackIsNotRegisteredWithoutAHold() {
    callbacks.open();

    assertThat(callbacks.put(into(first), DELIVERED, DELIVERED)).isFalse();
    lease.reportLossOf(7);

    assertThat(first).isEmpty();
  }

  @Test
  void lateLossOfAnEarlierHoldCallsOnlyThatHoldsCallback() {
    callbacks.open();
    lease.token = OptionalLong.of(7);
    assertThat(callbacks.put(into(first), DELIVERED, DELIVERED)).isTrue();
    lease.token = OptionalLong.of(8);
    assertThat(callbacks.put(into(second), DELIVERED, DELIVERED)).isTrue();

    lease.reportLossOf(7);

    assertThat(first).hasSize(1);
    assertThat(second).isEmpty();
  }

  @Test
  void lossEventAfterAReleaseCallsNoCallback() {
    callbacks.open();
    lease.token = OptionalLong.of(7);
    assertThat(callbacks.put(into(first), DELIVERED, DELIVERED)).isTrue();

    callbacks.clear();
    lease.reportLossOf(7);

    assertThat(first).isEmpty();
  }

  @Test
  void callbackWaitsUntilTheAcquireResultIsDelivered() {
    callbacks.open();
    lease.token = OptionalLong.of(7);
    CompletableFuture<Void> delivered = new CompletableFuture<>();
    assertThat(callbacks.put(into(first), DELIVERED, delivered)).isTrue();

    lease.reportLossOf(7);
    assertThat(first).isEmpty();
    delivered.complete(null);

    assertThat(first).hasSize(1);
  }

  @Test
  void lossOnAnotherThreadNeverPrecedesTheAcquireResult() {
    callbacks.open();
    lease.token = OptionalLong.of(7);
    CompletableFuture<Void> result = new CompletableFuture<>();
    assertThat(callbacks.put(into(first), result, new CompletableFuture<>())).isTrue();

    CompletableFuture.runAsync(
            () -> lease.reportLossOf(7), task -> Threads.daemon("loss", task).start())
        .join();
    assertThat(first).isEmpty();
    result.complete(null);

    assertThat(first).hasSize(1);
  }

  @Test
  void repeatedOpenRegistersOneHandlerAndCloseRemovesIt() {
    callbacks.open();
    callbacks.open();
    assertThat(lease.handlers).hasSize(1);

    callbacks.close();
    callbacks.close();

    assertThat(lease.handlers).isEmpty();
  }

  /** A stub lease whose token and losses are set by the test. */
  private static final class HeldLease extends ForwardingLease {

    private final List<Consumer<LeaseLost>> handlers = new ArrayList<>();
    private OptionalLong token = OptionalLong.empty();

    HeldLease() {
      super(proxy(Lease.class, (_, method, _) -> fail("unexpected call of " + method)));
    }

    void reportLossOf(long lost) {
      LeaseLost event =
          new LeaseLost("printer", "a", lost, LeaseLost.Reason.EXPIRED, "TTL elapsed");
      handlers.forEach(handler -> handler.accept(event));
    }

    @Override
    public OptionalLong fencingToken() {
      return token;
    }

    @Override
    public Subscription onLost(Consumer<LeaseLost> handler) {
      handlers.add(handler);
      return () -> handlers.remove(handler);
    }

    @Override
    public LeaseSettings settings() {
      return LeaseSettings.of("printer", "a", Duration.ofSeconds(1));
    }
  }
}
