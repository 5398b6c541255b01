package io.leasehold.raft.simulation;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.testing.ForwardingProvider;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A provider whose watches deliver events in order but late, even after the faults have ended. */
final class LaggingWatches extends ForwardingProvider implements LeaseInspector {

  private final Timer timer;
  private final Duration lag;

  LaggingWatches(LeaseProvider leases, Timer timer, Duration lag) {
    super(leases);
    this.timer = timer;
    this.lag = lag;
  }

  private Consumer<LeaseEvent> delayed(Consumer<LeaseEvent> observer) {
    Queue<LeaseEvent> pending = new ArrayDeque<>();
    return event -> {
      pending.add(event);
      var _ = timer.schedule(lag, () -> observer.accept(pending.remove()));
    };
  }

  @Override
  public Subscription watch(String name, Consumer<LeaseEvent> observer) {
    return super.inspector().watch(name, delayed(observer));
  }

  @Override
  public Subscription watchAll(Consumer<LeaseEvent> observer) {
    return super.inspector().watchAll(delayed(observer));
  }

  @Override
  public Subscription watchPrefix(String prefix, Consumer<LeaseEvent> observer) {
    return super.inspector().watchPrefix(prefix, delayed(observer));
  }

  @Override
  public CompletionStage<List<LeaseStatus>> list() {
    return super.inspector().list();
  }

  @Override
  public CompletionStage<Optional<LeaseStatus>> find(String name) {
    return super.inspector().find(name);
  }

  @Override
  public CompletionStage<Boolean> revoke(String name, long expectedToken, String reason) {
    return super.inspector().revoke(name, expectedToken, reason);
  }

  @Override
  public CompletionStage<Boolean> revokeUnsafely(String name, long expectedToken, String reason) {
    return super.inspector().revokeUnsafely(name, expectedToken, reason);
  }

  @Override
  public LeaseInspector inspector() {
    return this;
  }
}
