package io.leasehold.raft.simulation;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A provider whose watches deliver events in order but late, even after the faults have ended. */
record LaggingWatches(LeaseProvider leases, Timer timer, Duration lag)
    implements LeaseProvider, LeaseInspector {

  private Consumer<LeaseEvent> delayed(Consumer<LeaseEvent> observer) {
    Queue<LeaseEvent> pending = new ArrayDeque<>();
    return event -> {
      pending.add(event);
      var _ = timer.schedule(lag, () -> observer.accept(pending.remove()));
    };
  }

  @Override
  public Subscription watch(String name, Consumer<LeaseEvent> observer) {
    return leases.inspector().watch(name, delayed(observer));
  }

  @Override
  public Subscription watchAll(Consumer<LeaseEvent> observer) {
    return leases.inspector().watchAll(delayed(observer));
  }

  @Override
  public Subscription watchPrefix(String prefix, Consumer<LeaseEvent> observer) {
    return leases.inspector().watchPrefix(prefix, delayed(observer));
  }

  @Override
  public CompletionStage<List<LeaseStatus>> list() {
    return leases.inspector().list();
  }

  @Override
  public CompletionStage<Optional<LeaseStatus>> find(String name) {
    return leases.inspector().find(name);
  }

  @Override
  public CompletionStage<Boolean> revoke(String name, long expectedToken, String reason) {
    return leases.inspector().revoke(name, expectedToken, reason);
  }

  @Override
  public CompletionStage<Boolean> revokeUnsafely(String name, long expectedToken, String reason) {
    return leases.inspector().revokeUnsafely(name, expectedToken, reason);
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    return leases.lease(settings);
  }

  @Override
  public LeaseInspector inspector() {
    return this;
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return leases.beforeClose(stop);
  }

  @Override
  public void close() {
    leases.close();
  }
}
