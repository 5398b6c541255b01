package io.leasehold.lock;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.testing.ForwardingLease;
import io.leasehold.testing.ForwardingProvider;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Delays responses and watches, so that a test can act between two steps of a recipe. */
final class SlowProvider extends ForwardingProvider {

  private final Timer timer;
  private final Duration latency;

  SlowProvider(LeaseProvider provider, Timer timer, Duration latency) {
    super(provider);
    this.timer = timer;
    this.latency = latency;
  }

  private <T> CompletionStage<T> delayed(CompletionStage<T> response) {
    CompletableFuture<Void> due = new CompletableFuture<>();
    response.whenComplete((_, _) -> timer.schedule(latency, () -> due.complete(null)));
    return due.thenCompose(_ -> response);
  }

  private Subscription startLate(Supplier<Subscription> watch) {
    CompletionStage<Subscription> started =
        delayed(CompletableFuture.completedFuture(watch)).thenApply(Supplier::get);
    return () -> started.thenAccept(Subscription::close);
  }

  private Consumer<LeaseEvent> delayedObserver(Consumer<LeaseEvent> observer) {
    return event -> timer.schedule(latency, () -> observer.accept(event));
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    return new SlowLease(super.lease(settings));
  }

  @Override
  public LeaseInspector inspector() {
    return new SlowInspector(super.inspector());
  }

  private final class SlowLease extends ForwardingLease {
    private final Lease lease;

    SlowLease(Lease lease) {
      super(lease);
      this.lease = lease;
    }

    @Override
    public CompletionStage<Boolean> acquire() {
      return delayed(lease.acquire());
    }

    @Override
    public CompletionStage<Boolean> acquire(Duration maxWait) {
      return delayed(lease.acquire(maxWait));
    }

    @Override
    public CompletionStage<Void> release() {
      return delayed(lease.release());
    }

    @Override
    public void releaseOnClose() {
      lease.releaseOnClose();
    }

    @Override
    public void expireOnClose() {
      lease.expireOnClose();
    }
  }

  private final class SlowInspector implements LeaseInspector {
    private final LeaseInspector inspector;

    SlowInspector(LeaseInspector inspector) {
      this.inspector = inspector;
    }

    @Override
    public CompletionStage<List<LeaseStatus>> list() {
      return delayed(inspector.list());
    }

    @Override
    public CompletionStage<Optional<LeaseStatus>> find(String name) {
      return delayed(inspector.find(name));
    }

    @Override
    public Subscription watch(String name, Consumer<LeaseEvent> observer) {
      return startLate(() -> inspector.watch(name, delayedObserver(observer)));
    }

    @Override
    public Subscription watchAll(Consumer<LeaseEvent> observer) {
      return startLate(() -> inspector.watchAll(delayedObserver(observer)));
    }

    @Override
    public CompletionStage<Boolean> revoke(String name, long token, String reason) {
      return delayed(inspector.revoke(name, token, reason));
    }

    @Override
    public CompletionStage<Boolean> revokeUnsafely(String name, long token, String reason) {
      return delayed(inspector.revokeUnsafely(name, token, reason));
    }
  }
}
