package io.leasehold.raft.simulation;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.time.Timer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Adapts the client of one node incarnation to {@link LeaseProvider}. Closing takes time, so
 * callers use {@link #shutDown} instead.
 */
public final class SimulatedLeases implements LeaseProvider {

  private final ClientDriver holder;
  private final RunningWork work = new RunningWork();

  public SimulatedLeases(ClientDriver holder) {
    this.holder = holder;
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    work.allow(settings.ttl());
    return holder.lease(settings);
  }

  @Override
  public Optional<TimedLease> timedLease(String name, String owner) {
    return Optional.of(holder.node().timedLease(name, owner));
  }

  @Override
  public LeaseInspector inspector() {
    return holder.inspector();
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return work.add(stop);
  }

  /** Closes the provider without blocking. */
  CompletableFuture<Boolean> shutDown(Timer timer) {
    CompletableFuture<Void> stopped = work.begin();
    if (!stopped.isDone()) {
      var unusedLimit = timer.schedule(work.limit(), () -> stopped.complete(null));
    }
    return stopped.thenCompose(_ -> holder.close(work.hasStopped()));
  }

  @Override
  public void close() {
    throw new UnsupportedOperationException("a simulated process cannot block; use shutDown");
  }
}
