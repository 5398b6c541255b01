package io.leasehold.memory;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.concurrent.BeforeClose;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * An in-memory provider for tests and single-process applications. Implements the full contract without a network. Thread-safe.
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

  private final Node node;
  private final LeaseInspector inspector;
  private final Runnable closed;
  private final BeforeClose beforeClose = new BeforeClose();

  /**
   * @param closed runs on every call of {@link #close()}
   */
  InMemoryLeases(Node node, Runnable closed) {
    this.node = node;
    this.inspector = new MemoryInspector(node);
    this.closed = closed;
  }

  /**
   * Returns a provider with its own store, on the system clock. Its daemon threads, {@code lease-timer} and {@code lease-callbacks}, stop when it closes.
   */
  public static InMemoryLeases create() {
    InMemoryCluster cluster = InMemoryCluster.inRealTime();
    return cluster.newNode("local", cluster::close);
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    if (settings == null) {
      throw new InvalidLeaseArgumentException("settings", "must not be null");
    }
    beforeClose.allow(settings.ttl());
    return node.store().call(() -> newHandle(settings));
  }

  private Lease newHandle(LeaseSettings settings) {
    return node.holds()
        .newHandle(
            settings, node.refusal(), () -> new Hold(node, settings.name(), settings.owner()));
  }

  @Override
  public Optional<TimedLease> timedLease(String name, String owner) {
    Optional<LeaseUnavailableException> refusal = node.store().call(node::refusal);
    if (refusal.isPresent()) {
      throw new IllegalStateException(refusal.get().getMessage());
    }
    beforeClose.allow(MemoryTimedLease.TIMEOUT);
    return Optional.of(new MemoryTimedLease(node, name, owner));
  }

  @Override
  public LeaseInspector inspector() {
    return inspector;
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return beforeClose.add(stop);
  }

  @Override
  public void close() {
    beforeClose.run();
    boolean workStopped = beforeClose.hasStopped();
    node.store().run(() -> node.close(workStopped));
    closed.run();
  }

  Node node() {
    return node;
  }
}
