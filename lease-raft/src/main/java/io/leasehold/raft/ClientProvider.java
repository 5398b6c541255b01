package io.leasehold.raft;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.BeforeClose;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.raft.internal.lease.LeaseClient;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.logging.QueuedLogger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** The calls and the shutdown that embedded and remote providers share. Thread-safe. */
final class ClientProvider implements LeaseProvider {

  private static final QueuedLogger LOG = QueuedLogger.of(ClientProvider.class);

  private final ClientRuntime runtime;
  private final LeaseClient client;
  private final Duration requestTimeout;
  private final long closeWaitNanos;
  private final List<AutoCloseable> closedLast;
  private final BeforeClose beforeClose = new BeforeClose();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CountDownLatch ended = new CountDownLatch(1);

  /**
   * @param closedLast the provider's resources, in closing order
   */
  ClientProvider(
      Transport transport,
      ClientRuntime runtime,
      Supplier<SessionId> newSessionIds,
      ClientSettings settings,
      ClientMetrics meters,
      List<AutoCloseable> closedLast) {
    this.runtime = runtime;
    this.client = new LeaseClient(transport, runtime, newSessionIds, settings, meters);
    this.requestTimeout = settings.requestTimeout();
    this.closeWaitNanos = settings.closeTimeout().plusMillis(500).toNanos();
    this.closedLast = closedLast;
  }

  ClientRuntime runtime() {
    return runtime;
  }

  LeaseClient client() {
    return client;
  }

  /** Makes a request that succeeds only with a quorum, and while the strand and its timer work. */
  CompletionStage<?> readWithQuorum() {
    return StallCheck.around(runtime, () -> client.probe(Placeholders.PROBED_LEASE));
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    Arguments.checkNotNull("settings", settings);
    if (runtime.isClosing()) {
      throw new IllegalStateException("This provider is closed; start a new one");
    }
    beforeClose.allow(settings.ttl());
    return client.lease(settings);
  }

  @Override
  public Optional<TimedLease> timedLease(String name, String owner) {
    beforeClose.allow(requestTimeout);
    return Optional.of(client.timedLease(name, owner));
  }

  @Override
  public LeaseInspector inspector() {
    return client.inspector();
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return beforeClose.add(stop);
  }

  boolean isClosed() {
    return closed.get();
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    // Clear the flag so that an interrupted thread still releases its leases.
    boolean interrupted = Thread.interrupted();
    beforeClose.run();
    try {
      if (!client.close(beforeClose.hasStopped()).get(closeWaitNanos, TimeUnit.NANOSECONDS)) {
        LOG.info(
            "No quorum confirmed the close; any leases of this node expire after their TTL, unless it records their release");
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "The leases of this node could not be released in time; they expire after their TTL", e);
    }
    client.loseRemaining();
    client.failTimedCalls();
    closeAll(closedLast);
    ended.countDown();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  static void closeAll(List<AutoCloseable> resources) {
    for (AutoCloseable resource : resources) {
      try {
        resource.close();
      } catch (Exception e) {
        LOG.warn("Closing {} failed", resource, e);
      }
    }
  }

  /** Closes the provider, or waits a bounded time for a concurrent close. */
  void closeInFull() {
    close();
    try {
      long limitNanos = beforeClose.limit().toNanos() + 2 * closeWaitNanos;
      if (!ended.await(limitNanos, TimeUnit.NANOSECONDS)) {
        LOG.warn("Timed out waiting for another thread to close this provider");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
