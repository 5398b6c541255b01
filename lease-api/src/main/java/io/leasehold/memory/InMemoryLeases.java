package io.leasehold.memory;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.time.TimerUse;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * An in-memory provider for tests and single-process applications. Implements the full contract
 * without a network. Thread-safe.
 *
 * <pre>{@code
 * try (LeaseProvider leases = InMemoryLeases.create()) {
 *   Lease lease = leases.lease(LeaseSettings.of("printer", "a", Duration.ofSeconds(10)));
 *   …
 * }
 * }</pre>
 *
 * <p>Use {@link InMemoryCluster} to test several processes, partitions or virtual time.
 */
public final class InMemoryLeases implements LeaseProvider {

  private final LeaseClient client;
  private final LeaseInspector inspector;
  private final Runnable closed;
  private final RunningWork work = new RunningWork();

  /**
   * @param closed runs on every call of {@link #close()}
   */
  InMemoryLeases(LeaseClient client, Runnable closed) {
    this.client = client;
    this.inspector = new MemoryInspector(client);
    this.closed = closed;
    TimerUse.offer(work, client.timer());
    RandomIds.reseed();
  }

  /**
   * Returns a provider with its own store, on the system clock. Its daemon threads, {@code
   * lease-timer} and {@code lease-callbacks}, stop when it closes.
   */
  public static InMemoryLeases create() {
    InMemoryCluster cluster = InMemoryCluster.inRealTime();
    return cluster.newNode("local", cluster::close);
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    Arguments.checkNotNull("settings", settings);
    return Lockable.under(work, client.store().call(() -> newHandle(settings)));
  }

  private Lease newHandle(LeaseSettings settings) {
    return client
        .states()
        .newHandle(
            settings,
            client.refusal(),
            () -> new LeaseState(client, settings.name(), settings.owner()));
  }

  @Override
  public Optional<TimedLease> timedLease(String name, String owner) {
    Optional<LeaseUnavailableException> refusal = client.store().call(client::refusal);
    if (refusal.isPresent()) {
      throw new IllegalStateException(refusal.get().getMessage());
    }
    work.allow(LeaseClient.TIMEOUT);
    return Optional.of(new MemoryTimedLease(client, name, owner));
  }

  @Override
  public LeaseInspector inspector() {
    return inspector;
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return work.add(stop);
  }

  @Override
  public void close() {
    work.run();
    boolean workStopped = work.hasStopped();
    client.store().run(() -> client.close(workStopped));
    closed.run();
    LogQueue.SHARED.flush();
  }

  LeaseClient client() {
    return client;
  }
}
